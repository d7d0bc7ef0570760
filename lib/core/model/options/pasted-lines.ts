import { ErrorSubject, ValidationError } from '../errors';
import { LIMITS } from '../input-limits';

/**
 * Checks that lines which the program has read itself are those of a configuration file in UTF-8.
 * @throws ValidationError for lines beyond `LIMITS`, or traces of another encoding
 */
export function assertPastedLines(subject: ErrorSubject, option: string, given: readonly unknown[]): void {
  const lines = given.filter((line) => typeof line === 'string');
  const bytes = lines.reduce((sum, line) => sum + Buffer.byteLength(line), 0);
  if (lines.length > LIMITS.extraLines || bytes > LIMITS.textFileBytes) {
    throw new ValidationError(
      subject,
      `${option} must have at most ${LIMITS.extraLines} lines and ${LIMITS.textFileBytes} bytes, got ` +
        `${lines.length} and ${bytes}: check that it is the right file`,
    );
  }
  // Node.js decodes each invalid byte as U+FFFD. The byte order mark of UTF-16 is invalid too.
  const index = lines.findIndex((line) => line.includes('\ufffd'));
  if (index < 0) return;
  throw new ValidationError(
    subject,
    `${option} must come from a file in UTF-8, got U+FFFD in line ${index + 1}, as from GBK or UTF-16: ` +
      'save the file as UTF-8',
  );
}
