/**
 * Compares a configuration with a state, as far as that is possible without a plan. A plan needs providers,
 * credentials, all variables and the lock.
 */
import { Block, ConfigurationFile } from '../expressions/references';
import { addressOf, StateResource } from './state-file';

/** The providers whose arguments are known to be stored as they were given. */
const KNOWN_TYPES = /^(?:alicloud|docker)_/;
const META_ARGUMENTS = ['//', 'count', 'for_each', 'depends_on', 'lifecycle', 'provider', 'provisioner'];
const EXPRESSION_START = /(?<!\$)\$\{|(?<!%)%\{/;
const LITERAL_SET = /^\$\{toset\((\[(?:"[^"\\$%]*",? ?)*\])\)\}$/;

/** A string of the configuration that has an expression, and its value in the state. */
export interface StoredExpression {
  readonly address: string;
  readonly template: string;
  readonly stored: unknown;
}

export interface StateComparison {
  /** The addresses of the resources that a plan would create, change or destroy. */
  readonly changed: readonly string[];
  /** What only Terraform can compare. */
  readonly expressions: readonly StoredExpression[];
}

type OnExpression = (template: string, stored: unknown) => void;

/** Leaves out the resources of modules, and the arguments of other providers' resources. */
export function compareWithState(file: ConfigurationFile, state: readonly StateResource[]): StateComparison {
  const stored = new Map(
    state
      .filter(({ mode, module, instances }) => mode === 'managed' && module === undefined && instances.length)
      .map((resource) => [addressOf(resource), resource.instances]),
  );
  const changed: string[] = [];
  const expressions: StoredExpression[] = [];
  for (const [type, blocks = {}] of Object.entries(file.resource ?? {}))
    for (const [name, block = {}] of Object.entries(blocks)) {
      const address = `${type}.${name}`;
      const instances = stored.get(address) ?? [];
      stored.delete(address);
      const collect: OnExpression = (template, value) =>
        expressions.push({ address, template, stored: value });
      const isDeployed =
        hasDeclaredKeys(block, instances) &&
        instances.every(
          ({ status, attributes }) => status !== 'tainted' && hasArguments(type, block, attributes, collect),
        );
      if (!isDeployed) changed.push(address);
    }
  return { changed: [...changed, ...stored.keys()], expressions };
}

/** Also holds if the keys come from an expression that only Terraform can evaluate. */
function hasDeclaredKeys(
  { count = 1, for_each: keys }: Block,
  instances: StateResource['instances'],
): boolean {
  if (keys === undefined) return typeof count !== 'number' || count === instances.length;
  const [, list] = (typeof keys === 'string' ? LITERAL_SET.exec(keys) : null) ?? [];
  if (list === undefined) return true;
  const declared = new Set(JSON.parse(list) as readonly unknown[]);
  return declared.symmetricDifference(new Set(instances.map(({ index_key: key }) => key))).size === 0;
}

function hasArguments(type: string, block: Block, attributes: Block, collect: OnExpression): boolean {
  const { ignore_changes: ignored = [] } = Object(block['lifecycle']) as {
    readonly ignore_changes?: 'all' | readonly string[];
  };
  const isCompared = (name: string): boolean =>
    ignored !== 'all' && ![...ignored, ...META_ARGUMENTS].some((each) => each.split(/[.[]/)[0] === name);
  if (type === 'terraform_data')
    return ['input', 'triggers_replace']
      .filter(isCompared)
      .every((name) => isEqual(block[name], (Object(attributes[name]) as Block)['value'], collect));
  if (!KNOWN_TYPES.test(type)) return true;
  return Object.keys(block)
    .filter(isCompared)
    .every((name) =>
      name === 'tags'
        ? isEqual(block[name] ?? {}, attributes[name] ?? {}, collect)
        : isContained(block[name], attributes[name]),
    );
}

/** Compares a value that Terraform stores unchanged. */
function isEqual(declared: unknown, stored: unknown, collect: OnExpression): boolean {
  if (typeof declared === 'string') {
    if (EXPRESSION_START.test(declared)) collect(declared, stored);
    return fitsTemplate(declared, stored);
  }
  if (!isObject(declared) || !isObject(stored)) return (declared ?? null) === (stored ?? null);
  const members = Object.entries(declared);
  if (members.some(([key]) => EXPRESSION_START.test(key))) return true;
  return (
    members.length === Object.keys(stored).length &&
    members.every(([key, value]) => toText(key) in stored && isEqual(value, stored[toText(key)], collect))
  );
}

/** Compares an argument of a provider, which adds defaults, sorts sets, reformats JSON and omits values. */
function isContained(declared: unknown, stored: unknown): boolean {
  if ([declared, stored].some((each) => (each ?? '') === '')) return true;
  if (typeof declared === 'string' && (/^\s*[{[]/.test(declared) || EXPRESSION_START.test(declared)))
    return true;
  if (Array.isArray(stored)) {
    const items = [declared].flat();
    if (stored.length === 0) return true;
    return items.every((item) => stored.some((each) => isContained(item, each)));
  }
  if (!isObject(declared)) return toText(String(declared)).toLowerCase() === String(stored).toLowerCase();
  return !isObject(stored) || Object.keys(declared).every((key) => isContained(declared[key], stored[key]));
}

/** Compares the text before the first expression and after the last. */
function fitsTemplate(template: string, stored: unknown): boolean {
  const start = template.search(EXPRESSION_START);
  if (start < 0) return toText(template) === stored;
  const [before, after] = [template.slice(0, start), template.slice(template.lastIndexOf('}') + 1)];
  if (before + after === '') return true;
  return typeof stored === 'string' && stored.startsWith(toText(before)) && stored.endsWith(toText(after));
}

/** Evaluates a template without expressions. Terraform normalises all strings. */
function toText(template: string): string {
  return template.replace(/\$(\$\{)|%(%\{)/g, '$1$2').normalize();
}

function isObject(value: unknown): value is Block {
  return typeof value === 'object' && value !== null;
}
