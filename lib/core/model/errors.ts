/** Subject of an error: a construct, whose path is printed, or a text such as `listener amqp`. */
export type ErrorSubject = string | { readonly node: { readonly path: string } };

/**
 * Thrown for bad input, at construction or at synth. The message reads
 * `<subject>: <what must hold>, got <value>: <way out>`.
 */
export class ValidationError extends Error {
  public override readonly name = 'ValidationError';

  /**
   * @param subject the construct or part that is wrong
   * @param problem lower case, with the value got and the way out
   */
  public constructor(subject: ErrorSubject, problem: string) {
    const message = `${typeof subject === 'string' ? subject : subject.node.path}: ${problem}`;
    super(message);
    // cdktf would append the origin of each token to an error that is thrown while it resolves tokens.
    Object.defineProperty(this, 'message', { get: () => message, set: () => undefined });
  }
}
