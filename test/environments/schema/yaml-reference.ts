import { JsonSchema } from '@valibot/to-json-schema';
import { SERVER_SETTINGS } from '../../../lib/environments/schema/server-schema';
import { misplacedSettings } from '../../../lib/environments/settings/server-settings';
import { Key, listAlternatives, listKeys, toSchema } from './schema-keys';

const INTRODUCTION = `# YAML reference

This page explains the keys of an [environment](environments.md). It is generated from \`environment.schema.json\`, from
which your editor shows the same descriptions.

Choices may be written in any letter case, and numbers and booleans in quotes, except in \`overrides\`. Always quote \`version\`. Where no default
is given, the key is unset or the construct's default applies. With \`machines\`, only \`clients\` and \`clusters\` are required at the top
level, and clusters have no \`slot\`. A nested key that is marked as required is needed only if you
use its parent. A product may have tighter limits than a range shows. NAME is a name of your choice, and \`[]\` is an item of a list.
\`{ variable: NAME }\` takes a [secret](environments.md#secrets) from a Terraform variable.`;

const HEADER = ['Key', 'Type', 'Default', 'Meaning'];
/** A literal default in a description, which the table shows in its own column. */
const DESCRIBED_DEFAULT = /; (?!none )(\S+) when absent(?=\.)| Default: (\S+)\.$/;
const MAX_CHOICES = 7;
const ALL_PLATFORMS = 'Top level';
const CLOUD = 'Top level, on Alibaba Cloud';
const SERVERS = 'Top level, on your own servers';

function listTypes(schema: JsonSchema): string[] {
  return listAlternatives(schema).flatMap((each) => {
    const { type, minimum, maximum } = each;
    const choices = each.enum ?? (each.const === undefined ? undefined : [each.const]);
    if (choices !== undefined) return choices.map((choice) => `\`${choice as string}\``);
    if (type === 'array') return describeList(listTypes(toSchema(each.items)));
    if (each.properties?.['variable'] !== undefined) return '`{ variable: NAME }`';
    if (type === 'integer')
      return maximum === Number.MAX_SAFE_INTEGER
        ? `integer from ${minimum}`
        : `integer, ${minimum} to ${maximum}`;
    return type === 'object' ? 'map' : String(type);
  });
}

function describeList(items: readonly string[]): string {
  if (items.join() === 'string') return 'strings';
  const hasFewChoices = items.length <= MAX_CHOICES && items.every((each) => each.startsWith('`'));
  return hasFewChoices ? `list of ${items.join(', ')}` : 'list';
}

function renderDefault({ path, schema, parent }: Key): string {
  // Each alternative of this map requires its own key.
  if (path.startsWith('memoryWatermark.')) return '';
  // The JSON Schema cannot require `slot`, because clusters on `machines` have none.
  if (
    (path === 'slot' && parent.required?.includes('product')) ||
    parent.required?.includes(path.replace(/.*\./, ''))
  )
    return 'required';
  const value =
    schema.default ??
    DESCRIBED_DEFAULT.exec(schema.description ?? '')
      ?.slice(1)
      .find(Boolean);
  return value === undefined || typeof value === 'object' ? '' : `\`${String(value)}\``;
}

/** Lists the values of `kind` with which one of the keys may be used. */
function listKinds(keys: readonly Key[]): string[] {
  return keys.flatMap(({ parent }) => {
    const kind = parent.properties?.['kind'];
    return kind === undefined ? [] : listTypes(toSchema(kind));
  });
}

function isSameKey(one: Key, other: Key): boolean {
  return one.path === other.path && one.schema.description === other.schema.description;
}

/** Renders one row for all alternatives in `keys` that have `key` with the same meaning. */
function renderRow(key: Key, keys: readonly Key[]): string[] {
  const same = keys.filter((other) => isSameKey(key, other));
  const kinds = listKinds(same);
  const allKinds = listKinds(keys.filter(({ path }) => path === key.path.replace(/\w+$/, 'kind')));
  const meaning = (key.schema.description ?? '').replace(DESCRIBED_DEFAULT, '');
  return [
    `\`${key.path}\``,
    [...new Set(same.flatMap(({ schema }) => listTypes(schema)))].join(', '),
    renderDefault(key),
    kinds.length < allKinds.length ? `For ${kinds.join(', ')}: ${meaning}` : meaning,
  ];
}

/** Renders a section with a table, whose columns are aligned as the formatter wants them. */
function renderSection(title: string, keys: readonly Key[]): string {
  const rows = keys
    .filter(({ path }) => !path.endsWith('.variable'))
    .filter((key) => key === keys.find((other) => isSameKey(key, other)))
    .map((key) => renderRow(key, keys));
  const widths = HEADER.map((name, column) =>
    Math.max(name.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const lines = [HEADER, widths.map((width) => '-'.repeat(width)), ...rows].map(
    (row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`,
  );
  return [`## ${title}`, '', ...lines].join('\n');
}

/** Chooses the section of a top-level key by the rules that reject it where it has no effect. */
function chooseSection({ path }: Key): string {
  const name = path.replace(/\W.*/, '');
  if (name in SERVER_SETTINGS) return SERVERS;
  return name === 'sites' || misplacedSettings({ machines: [], [name]: true }).length > 0
    ? CLOUD
    : ALL_PLATFORMS;
}

function renderTopLevel(file: JsonSchema): string[] {
  const keys = listKeys(file).filter(({ path }) => !/^(?:clusters|monitoring|backup|sites)\./.test(path));
  return [ALL_PLATFORMS, CLOUD, SERVERS].map((title) =>
    renderSection(
      title,
      keys.filter((key) => chooseSection(key) === title),
    ),
  );
}

function renderClusters(entry: JsonSchema): string[] {
  const products = listAlternatives(entry).map((each) => ({
    name: listTypes(toSchema(each.properties?.['product'])).join(),
    keys: listKeys(each),
  }));
  // Every product has `users`, but with its own keys below it.
  const isCommon = (key: Key): boolean =>
    key.path !== 'users' && products.every(({ keys }) => keys.some((other) => isSameKey(key, other)));
  return [
    renderSection('Each entry of `clusters`', listKeys(entry).filter(isCommon)),
    ...products.map(({ name, keys }) =>
      renderSection(
        `Clusters of ${name}`,
        keys.filter((key) => !isCommon(key)),
      ),
    ),
  ];
}

/** Renders docs/yaml-reference.md. */
export function renderYamlReference(file: JsonSchema): string {
  const { properties = {} } = file;
  const sections = [
    ...renderTopLevel(file),
    ...renderClusters(toSchema(toSchema(properties['clusters']).additionalProperties)),
    ...['monitoring', 'backup'].map((name) =>
      renderSection(`Keys of \`${name}\``, listKeys(properties[name])),
    ),
  ];
  return `${[INTRODUCTION, ...sections].join('\n\n')}\n`;
}
