import { Part } from './parts';
import { Kind, listKinds } from './plan';

/** Selects a run. */
export interface WalkOptions {
  readonly seed: number;
  readonly kinds: readonly Kind[];
  /** The run ends after this many disturbed steps, once it has also disturbed each of `required`. */
  readonly steps: number;
  readonly required: readonly Kind[];
  /** No step begins after this time. */
  readonly minutes: number;
}

/** Reads the options from environment variables. @throws Error for an invalid value */
export function readOptions(
  part: Pick<Part, 'secrets' | 'steps'>,
  variables: NodeJS.ProcessEnv,
): WalkOptions {
  const readCount = (name: string): number | undefined => {
    const text = variables[name];
    if (text === undefined) return undefined;
    if (!/^[1-9]\d*$/.test(text)) throw new Error(`${name} must be a positive whole number, got ${text}`);
    return Number(text);
  };
  const all = listKinds(Object.keys(part.secrets));
  const kinds =
    variables['BROKERS_WALK_KINDS']?.split(',').map((name) => {
      const kind = all.find((each) => each === name);
      if (kind === undefined)
        throw new Error(`BROKERS_WALK_KINDS must be some of ${all.join()}, got ${name}`);
      return kind;
    }) ?? all;
  const steps = readCount('BROKERS_WALK_STEPS');
  return {
    seed: Number(variables['BROKERS_TEST_SEED'] ?? 1),
    kinds,
    steps: steps ?? (kinds === all ? part.steps : 1),
    required: steps === undefined ? kinds : [],
    minutes: readCount('BROKERS_WALK_MINUTES') ?? Infinity,
  };
}
