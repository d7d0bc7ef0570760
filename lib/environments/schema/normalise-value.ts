import * as v from 'valibot';
import { matchLetterCase } from '../../core/model/text/spelling';
import { AmbiguousNumber } from './ambiguous-number';
import { isRecord } from './values';

type Schema = v.GenericSchema;

/**
 * The kinds of schema that have parts, or a value with several spellings. A pipe has the kind of its first
 * schema.
 */
export type SchemaShape =
  | { readonly type: 'optional' | 'nullable'; readonly wrapped: Schema; readonly default: unknown }
  | { readonly type: 'exact_optional'; readonly wrapped: Schema }
  | { readonly type: 'strict_object'; readonly entries: Readonly<Record<string, Schema>> }
  | { readonly type: 'record'; readonly value: Schema }
  | { readonly type: 'array'; readonly item: Schema }
  | { readonly type: 'union'; readonly options: readonly Schema[] }
  | {
      readonly type: 'variant';
      readonly key: string;
      readonly options: readonly v.ObjectSchema<v.ObjectEntries, undefined>[];
    }
  | { readonly type: 'picklist'; readonly options: readonly unknown[] }
  | { readonly type: 'literal'; readonly literal: unknown }
  | { readonly type: 'number' | 'boolean' | 'string' | 'never' | 'unknown' };

/** Stands for a list in the place of a map. Valibot would accept the list, with its indexes as the names. */
export const MISPLACED_LIST = Symbol('a list');

/** Numbers with a leading zero are excluded, because YAML 1.1 reads it as octal. */
const DECIMAL = /^-?(0|[1-9]\d*)(\.\d+)?$/;

/**
 * Rewrites values that can mean only one thing into the form that `schema` takes: a choice in another letter
 * case, a number or boolean in quotes, a number in an unusual spelling, and a map or list whose entries are
 * all commented out. Leaves all else for the schema to check.
 */
export function normaliseValue(schema: Schema, value: unknown): unknown {
  const shape = schema as SchemaShape;
  switch (shape.type) {
    case 'optional':
    case 'exact_optional':
      return normaliseValue(shape.wrapped, value);
    case 'nullable':
      return value === null ? value : normaliseValue(shape.wrapped, value);
    case 'strict_object':
      return withMembers(value, (key) =>
        Object.hasOwn(shape.entries, key) ? shape.entries[key] : undefined,
      );
    case 'record':
      return Array.isArray(value) && value.length > 0
        ? MISPLACED_LIST
        : withMembers(value, () => shape.value);
    case 'array':
      return Array.isArray(value)
        ? value.map((item) => normaliseValue(shape.item, item))
        : value === null
          ? []
          : value;
    case 'union':
      // An empty `tls:` may mean `false` as well as a map without entries.
      if (value === null) return value;
      // The values of `settings` and `arguments` have any type, and text means something else there.
      if (value instanceof AmbiguousNumber && shape.options.some(({ type }) => type === 'boolean'))
        return value;
      return (
        [value, ...shape.options.map((option) => normaliseValue(option, value))].find((each) =>
          v.is(schema, each),
        ) ?? value
      );
    case 'variant': {
      const given = isRecord(value) ? value[shape.key] : undefined;
      const option = shape.options.find(
        ({ entries: { [shape.key]: key } }) => key !== undefined && v.is(key, normaliseValue(key, given)),
      );
      return option === undefined ? value : normaliseValue(option, value);
    }
    default:
      if (value instanceof AmbiguousNumber && shape.type === 'number') return value.value;
      return typeof value === 'string' ? scalarOf(shape, value) : value;
  }
}

function scalarOf(shape: SchemaShape, value: string): unknown {
  switch (shape.type) {
    case 'picklist':
      return matchLetterCase(value, shape.options);
    case 'literal':
      return matchLetterCase(value, [shape.literal]);
    case 'number':
      return DECIMAL.test(value) ? Number(value) : value;
    case 'boolean':
      return /^(true|false)$/i.test(value) ? value.toLowerCase() === 'true' : value;
    default:
      return value;
  }
}

function withMembers(value: unknown, schemaOf: (key: string) => Schema | undefined): unknown {
  if (!isRecord(value)) return value === null ? {} : value;
  const members = Object.entries(value).map(([key, member]) => {
    const schema = schemaOf(key);
    return [key, schema === undefined ? member : normaliseValue(schema, member)];
  });
  return Object.fromEntries(members);
}
