/** Keeps a user's regular expression from blocking synth. */
import { createContext, Script } from 'node:vm';
import { ValidationError } from '../../core/model/errors';
import { LIMITS } from '../../core/model/input-limits';

/** So many steps take well under a second. */
const HARMLESS_STEPS = 1e8;
/** The time of a match that does not count as backtracking. Starting the time limit takes a tenth of it. */
const ORDINARY_MILLISECONDS = 2;
const CALL = new Script('test()');
let context: { test?: () => boolean } | undefined;

/**
 * Returns the test of `expression`. The test throws a ValidationError when the expression has backtracked for
 * too long. RabbitMQ gives up much earlier, and then reports no match.
 * @param pattern the expression as the user wrote it
 */
export function limitBacktracking(pattern: string, expression: RegExp): (name: string) => boolean {
  const estimateSteps = stepsOf(pattern);
  let left: number = LIMITS.backtrackingMilliseconds;
  return function test(name): boolean {
    if (estimateSteps(name.length) < HARMLESS_STEPS) return expression.test(name);
    const start = process.threadCpuUsage();
    const matches = runWithin(left, () => expression.test(name));
    left -= Math.max(0, process.threadCpuUsage(start).user / 1000 - ORDINARY_MILLISECONDS);
    // The timeout counts elapsed time, so on a busy machine it can end a match that has hardly begun.
    if (left > ORDINARY_MILLISECONDS) return matches ?? test(name);
    throw new ValidationError(
      `pattern ${JSON.stringify(pattern)}`,
      `must not backtrack, got no answer in time for the name ${JSON.stringify(name)}: a broker would give ` +
        'up too, so avoid a repetition within a repetition, such as (\\w+)+',
    );
  };
}

/** Returns an upper bound of the steps of a match, by the length of the name. */
function stepsOf(pattern: string): (length: number) => number {
  const syntax = pattern
    .replace(/\\./gs, '_')
    .replace(/\[[^\]]*\]/g, '_')
    .replaceAll('(?', '(');
  if (/\)[*+{]/.test(syntax)) return () => Infinity;
  const count = (operator: RegExp): number => syntax.match(operator)?.length ?? 0;
  const bars = count(/\|/g);
  const choices = 2 ** count(/\?/g) * Math.min(2 ** bars, (bars + 1) ** (count(/\(/g) + 1));
  const repetitions = count(/[*+{]/g);
  return (length) => choices * (length + 1) ** (repetitions + 1);
}

function runWithin(milliseconds: number, test: () => boolean): boolean | undefined {
  context ??= createContext();
  context.test = test;
  try {
    return CALL.runInContext(context, { timeout: Math.ceil(milliseconds) }) as boolean;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined;
    throw error;
  }
}
