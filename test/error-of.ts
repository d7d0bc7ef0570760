/**
 * Returns the error that `action` throws, for checking what the message must not contain.
 * `not.toThrow('text')` is not enough for that, because it also passes when nothing is thrown.
 * @throws Error when `action` does not throw
 */
export function errorOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    return String(error);
  }
  throw new Error('nothing was thrown');
}
