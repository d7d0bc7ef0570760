import { withCommandPrefix } from './command-prefix';
import { captureTrace, listProgramFrames, printPlainlyIfUncaught } from './error-report';
import { explainTokens } from './options/unresolved';

/** The subject of an error: a construct, whose path is printed, or a string such as `listener amqp`. */
export type ErrorSubject = string | { readonly node: { readonly path: string } };

/**
 * Thrown for invalid input, at construction or at synth. The message has the form `<subject>: <rule>, got
 * <value>: <fix>`. Its `stack` has only the frames of your program. At synth, they lead to the call that
 * created the subject.
 */
export class ValidationError extends Error {
  public override readonly name = 'ValidationError';

  /**
   * @param subject the construct or part that is invalid
   * @param problem the rule, the actual value and the fix, starting in lower case
   */
  public constructor(subject: ErrorSubject, problem: string) {
    const name = typeof subject === 'string' ? subject : subject.node.path;
    const message = explainTokens(`${name}: ${withCommandPrefix(problem)}`);
    super(message);
    const trace = captureTrace();
    const construct = typeof subject === 'string' ? undefined : subject;
    let stack: string | undefined;
    Object.defineProperties(this, {
      // cdktf would append the origin of each token to an error that is thrown while it resolves tokens.
      message: { get: () => message, set: () => undefined },
      stack: {
        get: () => (stack ??= [String(this), ...listProgramFrames(trace, message, construct)].join('\n')),
        set: (value: string) => (stack = value),
      },
    });
    printPlainlyIfUncaught(this);
  }
}
