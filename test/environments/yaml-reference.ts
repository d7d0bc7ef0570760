import { JsonSchema } from '@valibot/to-json-schema';

const INTRODUCTION = `# YAML reference

This page lists the keys of an [environment](environments.md). It is generated from \`environment.schema.json\`, from
which your editor shows the description and limits of each key.

Choices may be written in any letter case, and numbers and booleans in quotes. Always quote \`version\`. Where no default
is shown, the key is unset or the construct's default applies. With \`machines\`, only \`clients\` is required at the top
level, and clusters have no \`slot\`. A nested key that is marked as required is needed only if you
use its parent, and only for the \`kind\` that has it. NAME is a name of your choice.`;

type Members = readonly (readonly [string, JsonSchema])[];

const schemaOf = (definition: unknown): JsonSchema =>
  typeof definition === 'object' ? (definition as JsonSchema) : {};

/** Lists the alternatives of a schema, apart from `null`. */
function alternativesOf(schema: JsonSchema): JsonSchema[] {
  const all = (schema.oneOf ?? schema.anyOf)?.map(schemaOf).flatMap(alternativesOf) ?? [schema];
  return all.filter(({ type }) => type !== 'null');
}

/** Lists the keys that a file may have, apart from deprecated ones. */
function membersOf({ properties = {} }: JsonSchema): Members {
  return Object.entries(properties)
    .map(([key, member]) => [key, schemaOf(member)] as const)
    .filter(([, { not, description = '' }]) => not === undefined && !description.startsWith('Deprecated'));
}

function typeOf(schema: JsonSchema): string {
  const types = alternativesOf(schema).flatMap((each) => {
    const choices = each.enum ?? (each.const === undefined ? undefined : [each.const]);
    if (choices !== undefined) return choices.map((choice) => `\`${choice as string}\``);
    if (each.type === 'array') return typeOf(schemaOf(each.items)) === 'string' ? 'strings' : 'list';
    return each.type === 'object' ? 'map' : String(each.type);
  });
  return [...new Set(types)].join(', ');
}

function defaultOf({ default: value, description = '' }: JsonSchema): string {
  const [, described] =
    /; (\d+|false|text|cloud_essd|tolerant|warning)(?: for a new cluster)? when absent/.exec(description) ??
    [];
  const shown = typeof value === 'object' ? undefined : (value ?? described);
  return shown === undefined ? '' : `\`${String(shown)}\``;
}

/** Renders a row for each key of `schema` that has a value of its own, by its path. */
function rowsOf(path: string, schema: JsonSchema, isRequired = false): string[] {
  const rows = alternativesOf(schema).flatMap((each) => {
    const prefix = path === '' ? '' : `${path}.`;
    const [named, item] = [schemaOf(each.additionalProperties), schemaOf(each.items)];
    const inner = [
      ...membersOf(each).flatMap(([key, member]) =>
        rowsOf(`${prefix}${key}`, member, each.required?.includes(key)),
      ),
      ...(alternativesOf(named).some(({ properties }) => properties) ? rowsOf(`${prefix}NAME`, named) : []),
      ...(alternativesOf(item).some(({ properties }) => properties) ? rowsOf(`${path}[]`, item) : []),
    ];
    const own = `| \`${path}\` | ${typeOf(schema)} | ${isRequired ? 'required' : defaultOf(schema)} |`;
    return inner.length > 0 ? inner : [own];
  });
  return joined([...new Set(rows)]);
}

/** Joins the rows that several alternatives have for one key. */
function joined(rows: readonly string[]): string[] {
  const byKey = new Map<string, string[]>();
  for (const [, key = '', type = '', byDefault = ''] of rows.map((row) =>
    row.split('|').map((cell) => cell.trim()),
  )) {
    const [types = type, first = byDefault] = byKey.get(key) ?? [];
    byKey.set(key, [[...new Set([...types.split(', '), ...type.split(', ')])].join(', '), first]);
  }
  return [...byKey].map(([key, cells]) => `| ${[key, ...cells].join(' | ')} |`);
}

/** Renders a section with a table, whose columns are aligned as the formatter wants them. */
function section(title: string, rows: readonly string[]): string {
  const cells = ['| Key | Type | Default |', ...rows].map((row) =>
    row
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
  const widths = [0, 1, 2].map((column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  const [head = '', ...body] = cells.map(
    (row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`,
  );
  return [
    `## ${title}`,
    '',
    head,
    `| ${widths.map((width) => '-'.repeat(width)).join(' | ')} |`,
    ...body,
  ].join('\n');
}

/**
 * Renders docs/yaml-reference.md.
 * @param required the top-level keys that an environment on Alibaba Cloud needs
 */
export function yamlReference(file: JsonSchema, required: readonly string[]): string {
  const members = new Map(membersOf(file));
  const own = ['clusters', 'monitoring', 'backup'];
  const top = [...members].flatMap(([key, member]) => {
    if (key === 'sites') return '| `sites.NAME` | top-level keys | |';
    return own.includes(key) ? `| \`${key}\` | map | |` : rowsOf(key, member, required.includes(key));
  });
  const clusters = alternativesOf(schemaOf(members.get('clusters')?.additionalProperties)).map((each) => ({
    product: typeOf(schemaOf(each.properties?.['product'])),
    rows: rowsOf('', each).filter((row) => !row.startsWith('| `product`')),
  }));
  const common = clusters[0]?.rows.filter((row) => clusters.every(({ rows }) => rows.includes(row))) ?? [];
  const products = `| \`product\` | ${clusters.map(({ product }) => product).join(', ')} | required |`;
  const sections = [
    section('Top level', top),
    section('Each entry of `clusters`', [
      products,
      ...common.map((row) => row.replace(/^(\| `slot` \|.*\|) +\|$/, '$1 required |')),
    ]),
    ...clusters.map(({ product, rows }) =>
      section(
        `Clusters of ${product}`,
        rows.filter((row) => !common.includes(row)),
      ),
    ),
    ...own.slice(1).map((key) => section(`Keys of \`${key}\``, rowsOf('', members.get(key) ?? {}))),
  ];
  return `${[INTRODUCTION, ...sections].join('\n\n')}\n`;
}
