// Generates YAML keys from the types and doc comments of the products' options.
// If a source uses `PLAIN.QueueOptions`, the generated file has a schema for each member of that type that
// is plain data. Functions and instances of classes are left out.
import { isInterfaceDeclaration } from '@typescript/native/ast/is';
import { SymbolFlags, TypeFlags } from '@typescript/native/sync';

/** @import { SourceFile } from '@typescript/native/ast' */
/** @import { Checker, Symbol, Type } from '@typescript/native/sync' */

export const PLAIN_OPTIONS_FILE = 'environments/schema/plain-options.generated.ts';

/**
 * Renders the file, or an empty string if no source uses it.
 * @param {Checker} checker
 * @param {readonly SourceFile[]} sources
 * @throws Error for a name that no interface has, or several
 */
export function renderPlainOptions(checker, sources) {
  const wanted = new Set(sources.flatMap(({ text }) => text.match(/(?<=(?<![`\w])PLAIN\.)[A-Z]\w*/g) ?? []));
  if (wanted.size === 0) return '';
  const interfaces = sources.flatMap(({ statements }) => [...statements]).filter(isInterfaceDeclaration);
  const lists = [...wanted].sort().map((name) => {
    const found = interfaces.filter((each) => each.name.text === name);
    if (found.length !== 1)
      throw new Error(`PLAIN.${name} needs one interface of that name, got ${found.length}`);
    return `  ${name}: ${renderMembers(checker, checker.getTypeAtLocation(found[0]))},\n`;
  });
  return [
    '// Written from the types by scripts/plain-options.mjs. Do not edit: run `npm run build`.',
    "import * as v from 'valibot';",
    "import * as is from './values';",
    `\nexport const PLAIN = {\n${lists.join('')}};\n`,
  ].join('\n');
}

/**
 * @param {Checker} checker
 * @param {Type} type
 */
function renderMembers(checker, type) {
  const lines = checker.getPropertiesOfType(type).flatMap((member) => {
    const schema = renderType(checker, checker.getTypeOfSymbol(member));
    if (schema === undefined) return [];
    const explained = `is.explain(${JSON.stringify(describe(checker, member))}, ${schema})`;
    const isOptional = member.flags & SymbolFlags.Optional;
    return `    ${member.name}: ${isOptional ? `v.exactOptional(${explained})` : explained},\n`;
  });
  return `{\n${lines.join('')}  }`;
}

/**
 * Returns the first paragraph of a member's comment, and its default.
 * @param {Checker} checker
 * @param {Symbol} member
 */
function describe(checker, member) {
  const [paragraph] = checker.getDocumentationCommentOfSymbol(member).split(/\n\n|\n- /);
  const summary = paragraph.replace(/\s+/g, ' ').trim().replace(/:$/, '.');
  const tag = checker.getJsDocTagsOfSymbol(member).find(({ name }) => name === 'default');
  const preset = (tag?.text ?? 'none').replace(/\s+/g, ' ').trim();
  // An empty description fails the test of the JSON Schema.
  if (preset === 'none' || summary === '') return summary;
  if (preset.startsWith('none: ')) return `${summary} Without it, ${preset.replace('none: ', '')}.`;
  return `${summary} Default: ${preset.replace(/^'(\S+)'$/, '$1')}.`;
}

/**
 * Renders the schema of the alternatives of `type` that are plain data. An option that can only be a secret
 * takes the name of a Terraform variable.
 * @param {Checker} checker
 * @param {Type} type
 * @returns {string | undefined}
 */
function renderType(checker, type) {
  const all = (type.isUnionType() ? type.getTypes() : [type]).filter(
    ({ flags }) => !(flags & TypeFlags.Undefined),
  );
  if (all.length === 1 && all[0].getSymbol()?.name === 'ISecret') return 'is.secretVariable';
  const choices = all.flatMap((each) => (each.isStringLiteralType() ? JSON.stringify(each.value) : []));
  const others = new Set(all.flatMap((each) => renderAlternative(checker, each) ?? []));
  const schemas = [
    ...(choices.length === 0 || others.has('is.text') ? [] : [`is.oneOf(${choices.join(', ')})`]),
    ...others,
  ];
  if (schemas.length <= 1) return schemas.at(0);
  if (!schemas.every((each) => each.startsWith('is.section'))) return `is.either(${schemas.join(', ')})`;
  const required = all
    .flatMap((each) => checker.getPropertiesOfType(each))
    .flatMap(({ name, flags }) => (flags & SymbolFlags.Optional ? [] : name));
  return `is.eitherSection([${schemas.join(', ')}], ${JSON.stringify(required)})`;
}

/**
 * @param {Checker} checker
 * @param {Type} type
 */
function renderAlternative(checker, type) {
  if (type.flags & TypeFlags.BooleanLiteral) return 'is.flag';
  if (type.flags & TypeFlags.Number) return 'is.number';
  if (type.flags & TypeFlags.String) return 'is.text';
  // `string & {}` allows any string beside some choices.
  if (type.isIntersectionType() && type.getTypes().some(({ flags }) => flags & TypeFlags.String))
    return 'is.text';
  if (!(type.flags & TypeFlags.Object) || type.getCallSignatures().length > 0) return undefined;
  if (checker.isArrayType(type) && type.isTypeReference())
    return renderCollection('listOf', renderType(checker, checker.getTypeArguments(type)[0]));
  const { name = '', flags = 0 } = type.getSymbol() ?? {};
  if (flags & SymbolFlags.Class || /^I[A-Z]/.test(name)) return undefined;
  const index = checker.getIndexInfosOfType(type).at(0);
  if (index !== undefined) return renderCollection('mapOf', renderType(checker, index.valueType));
  return `is.section(${renderMembers(checker, type)})`;
}

/**
 * @param {string} kind
 * @param {string | undefined} item
 */
function renderCollection(kind, item) {
  return item === undefined ? undefined : `is.${kind}(${item})`;
}
