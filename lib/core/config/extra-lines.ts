import { ErrorSubject, ValidationError } from '../model/errors';
import { Problems } from '../model/options/problem-collector';
import { assertNoPlaceholder } from '../model/secrets/secret';

/**
 * Validates lines that a user adds to a configuration file.
 * @param isOpening returns the reason to reject a line, e.g. that it opens a section or block
 * @throws ValidationError listing every rejected or empty line, control character and secret placeholder
 */
export function assertExtraLines(
  subject: ErrorSubject,
  lines: readonly string[] | undefined,
  isOpening: (line: string) => string | undefined,
): void {
  Problems.gather(subject, (collector) =>
    collector.checkEach(lines ?? [], (line) => {
      assertOneLine(subject, line);
      const reason = isOpening(line);
      if (reason !== undefined) collector.add(reason);
    }),
  );
}

function assertOneLine(subject: ErrorSubject, line: string): void {
  // eslint-disable-next-line no-control-regex -- control characters are what is looked for
  if (/[\u0000-\u001f\u007f]/.test(line)) {
    throw new ValidationError(
      subject,
      `extra line must not contain control characters, got ${JSON.stringify(line)}: ` +
        'put each line in its own entry',
    );
  }
  if (line.trim() === '') {
    throw new ValidationError(subject, 'extra line must not be empty, got "": remove it');
  }
  assertNoPlaceholder(subject, line);
}

/**
 * Rejects extra lines that repeat a generated setting.
 * @param own the generated lines of the same section
 * @param keyOf returns a line's setting, e.g. `timeout client`, or undefined if the setting may repeat
 * @param alternatives the option to use instead, by setting; a setting without an entry cannot be changed
 * @throws ValidationError listing every line that has the same key as one of `own`
 */
export function assertNoContradiction(
  subject: ErrorSubject,
  own: readonly string[],
  extra: readonly string[] | undefined,
  keyOf: (line: string) => string | undefined,
  alternatives: Readonly<Record<string, string>>,
): void {
  if (extra === undefined || extra.length === 0) return;
  const computed = new Map(own.map((line) => [keyOf(line), line] as const));
  Problems.gather(subject, (collector) => {
    for (const line of extra) {
      const key = keyOf(line);
      const other = key === undefined ? undefined : computed.get(key);
      if (key === undefined || other === undefined) continue;
      const fix = Object.hasOwn(alternatives, key) ? alternatives[key] : undefined;
      collector.add(
        `extra line must not contradict "${other}", got "${line}": ` +
          (fix ?? 'delete this line, the setting cannot be changed'),
      );
    }
  });
}
