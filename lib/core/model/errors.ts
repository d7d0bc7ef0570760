import { withCommandPrefix } from './command-prefix';
import { explainTokens } from './options/unresolved';

/** The subject of an error: a construct, whose path is printed, or a string such as `listener amqp`. */
export type ErrorSubject = string | { readonly node: { readonly path: string } };

/**
 * Thrown for invalid input, at construction or at synth. The message has the form `<subject>: <rule>, got
 * <value>: <fix>`.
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
    // cdktf would append the origin of each token to an error that is thrown while it resolves tokens.
    // The trace of such an error names no line of the user's program, so it is dropped too.
    const dropTrace = (): void => {
      this.stack = `${this.name}: ${message}`;
    };
    Object.defineProperty(this, 'message', { get: () => message, set: dropTrace });
  }
}
