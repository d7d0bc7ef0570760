import * as v from 'valibot';
import { nearest } from '../../core/model/text/nearest';
import { hasTemplate } from '../../core/terraform/names/identifiers';
import { AmbiguousNumber } from './ambiguous-number';

/** Lists the values of the setting `frontEnd`. */
export const FRONT_ENDS = ['slb', 'nlb', 'haproxy-keepalived', 'none'] as const;

const NETWORK = 'must be a network such as 10.0.0.0/16';
/** Matches typographic quotes, which YAML treats as part of the string. */
const TYPOGRAPHIC = /^[\u2018-\u201f\u00ab\u00bb].*[\u2018-\u201f\u00ab\u00bb]$/su;
export const text = v.pipe(
  v.string('must be a string'),
  v.check((value) => !TYPOGRAPHIC.test(value), 'must have straight quotes or no quotes'),
);
/** An id, or the name of an existing resource. Terraform would evaluate a template in it. */
export const identifier = v.pipe(
  text,
  v.check((value) => !hasTemplate(value), 'must have no ${ or %{'),
);
export const flag = v.boolean('must be true or false');
export const number = v.number('must be a number');
export const texts = v.array(text, 'must be a list');
export const releaseSeries = v.pipe(text, v.regex(/^\d+\.\d+$/, "must be a series, e.g. '4.3'"));
export const seriesOrRelease = v.pipe(
  text,
  v.regex(/^\d+\.\d+(\.\d+)?$/, "must be a series or a patch release, e.g. '4.3' or '4.3.7'"),
);
export const network = v.pipe(v.string(NETWORK), v.regex(/^\d+\.\d+\.\d+\.\d+\/\d+$/, NETWORK));

/** No message may repeat the value, which could be a private key. */
export const path = v.pipe(
  v.string('must be the path of a file'),
  v.check((value) => !/[\r\n]|-----/.test(value), 'must be the path of a file, got its content'),
);
export const logFormat = oneOf('text', 'json');

export const networks = v.array(network, 'must be a list');
/** Accepts server settings by their native names. */
export const properties = v.record(
  v.string(),
  v.union([v.string(), v.number(), v.boolean()], 'must be a string, a number, true or false'),
  'must be a map of names to values',
);

/** No message may repeat the value, which could be the password itself. */
const SECRET = 'must name a Terraform variable, e.g. { variable: web_password }, got something else';

/** Accepts a secret that exists already, by the Terraform variable that has it. */
export const secretVariable = v.strictObject(
  {
    variable: explain(
      'Name of a Terraform variable. Set it for every diff, deploy and destroy, e.g. as `TF_VAR_NAME`.',
      v.pipe(v.string(SECRET), v.regex(/^[A-Za-z_][\w-]*$/, SECRET)),
    ),
  },
  SECRET,
);

export type SecretVariable = v.InferOutput<typeof secretVariable>;

export function listOf<Item>(item: v.GenericSchema<unknown, Item>): v.GenericSchema<unknown, Item[]> {
  return v.array(item, 'must be a list');
}

export function mapOf<Value>(
  value: v.GenericSchema<unknown, Value>,
): v.GenericSchema<unknown, Record<string, Value>> {
  return v.record(v.string(), value, 'must be a map of names to values');
}

/** Marks an issue of `either`, which `listSchemaProblems` replaces by those of the alternatives. */
export const NO_ALTERNATIVE = 'matches no alternative';

/** Accepts one of several kinds of value. At most one of them may be a list or a map. */
export function either<const Kinds extends v.UnionOptions>(...kinds: Kinds): v.UnionSchema<Kinds, string> {
  return v.union(kinds, NO_ALTERNATIVE);
}

/** Accepts one of several maps. @param required the keys that tell them apart */
export function eitherSection<
  const Sections extends readonly v.StrictObjectSchema<
    v.ObjectEntries,
    v.ErrorMessage<v.StrictObjectIssue>
  >[],
>(
  sections: Sections,
  required: readonly string[],
): v.UnionSchema<Sections, v.ErrorMessage<v.UnionIssue<v.InferIssue<Sections[number]>>>> {
  return v.union(sections, ({ input }) => {
    const keys = Object.keys(isRecord(input) ? input : {});
    const chosen = required.find((key) => keys.includes(key));
    const { entries = {} } = sections.find((each) => chosen !== undefined && chosen in each.entries) ?? {};
    const foreign = keys.filter((key) => !(key in entries));
    if (chosen === undefined || foreign.length === 0) return `must have either ${required.join(' or ')}`;
    return `must have only ${Object.keys(entries).join(', ')} together with ${chosen}, got ${foreign.join(', ')}`;
  });
}

/** Explains a value. Editors show the text through the JSON Schema. */
export function explain<Value>(
  description: string,
  schema: v.GenericSchema<unknown, Value>,
): v.GenericSchema<unknown, Value> {
  return v.pipe(schema, v.description(description));
}

export function wholeNumber(least: number, most?: number, unit = ''): v.GenericSchema<number> {
  const problem =
    most === undefined
      ? `must be a whole number from ${least}`
      : `must be ${least} to ${most} ${unit}`.trimEnd();
  return v.pipe(
    v.number(problem),
    v.integer(problem),
    v.minValue(least, problem),
    v.maxValue(most ?? Number.MAX_SAFE_INTEGER, problem),
  );
}

export function oneOf<const Choices extends readonly string[]>(
  ...choices: Choices
): v.PicklistSchema<Choices, string> {
  return v.picklist(choices, `must be ${joinWithOr(choices)}`);
}

/** Accepts the thresholds of a queue, a topic or a consumer group. */
export function alarm<const Entries extends v.ObjectEntries>(
  thresholds: Entries,
): v.OptionalSchema<v.GenericSchema<unknown, { [Name in keyof Entries]?: number }>, undefined> {
  const schema = section(thresholds) as v.GenericSchema<unknown, { [Name in keyof Entries]?: number }>;
  return v.optional(explain('Counts at which `monitoring` raises an alert.', schema));
}

export function threshold(
  description: string,
): v.OptionalSchema<v.GenericSchema<unknown, number>, undefined> {
  return v.optional(explain(description, wholeNumber(1)));
}

/** Writes `a, b or c`. */
export function joinWithOr(choices: readonly string[]): string {
  return choices.join(', ').replace(/, (?=[^,]*$)/, ' or ');
}

/**
 * Accepts settings by name, and rejects all other names.
 * @param hints say what to write for a setting that is missing
 */
export function section<const Entries extends v.ObjectEntries>(
  entries: Entries,
  hints: Readonly<Record<string, string>> = {},
): v.StrictObjectSchema<Entries, v.ErrorMessage<v.StrictObjectIssue>> {
  return v.strictObject(entries, ({ expected, path, received }) => {
    const key = path?.at(-1)?.key;
    // Such a value may be the password.
    const got =
      'password' in entries ? 'something else: write e.g. { password: { variable: NAME } }' : received;
    if (typeof key !== 'string') return `must be a map of settings, got ${got}`;
    if (expected !== 'never') return hints[key] === undefined ? 'is missing' : `is missing: ${hints[key]}`;
    const meant = nearest(key, Object.keys(entries));
    return meant === undefined ? 'is not a known setting' : `is not a known setting: did you mean ${meant}?`;
  });
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !(value instanceof AmbiguousNumber)
  );
}
