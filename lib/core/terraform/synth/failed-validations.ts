/** Adds the lines of the user's program to the error in which cdktf lists a stack's failed validations. */
import { TerraformStack } from 'cdktf';
import { captureTrace, listProgramFrames, printPlainlyIfUncaught } from '../../model/error-report';

/** cdktf has no class or fields for this error. Its message has an entry `[PATH] PROBLEM` for each. */
const FAILED_VALIDATIONS = /^Validation failed with .*:(\n {2}\[[^]*)\n\nIf you wish to ignore/;
const ENTRY_START = /\n {2}\[(.+?)\] /;

/**
 * Replaces the `stack` of such an error: each problem once, above the call that created its subject. Its
 * class and message stay as cdktf made them, for programs that catch it. Any other error is left alone.
 */
export function locateFailedValidations(stack: TerraformStack, error: unknown): void {
  if (!(error instanceof Error)) return;
  const [, list] = FAILED_VALIDATIONS.exec(error.message) ?? [];
  if (list === undefined) return;
  const constructs = new Map(stack.node.findAll().map((construct) => [construct.node.path, construct]));
  const trace = captureTrace();
  const problemsByFrames = new Map<string, Set<string>>();
  const [, ...parts] = list.split(ENTRY_START);
  for (let index = 0; index < parts.length; index += 2) {
    const [path = '', problem = ''] = parts.slice(index, index + 2);
    const frames = listProgramFrames(trace, problem, constructs.get(path)).join('\n');
    const hasPath = problem.startsWith(`${stack.node.path}/`) || problem.startsWith(`${path}: `);
    const problems = problemsByFrames.get(frames) ?? new Set();
    problemsByFrames.set(frames, problems.add(hasPath ? problem : `${path}: ${problem}`));
  }
  error.stack = [...problemsByFrames]
    .flatMap(([frames, problems]) => [...[...problems].map((each) => `ValidationError: ${each}`), frames])
    .join('\n');
  printPlainlyIfUncaught(error);
}
