import { ErrorSubject, ValidationError } from '../model/errors';
import { Refusals } from '../model/refusals';
import { assertNoPlaceholder } from '../model/secret';

/**
 * Checks lines that a user adds to a configuration file.
 * @param isOpening returns the reason to refuse a line, e.g. that it opens a section or block
 * @throws ValidationError with each such line, empty line, control character or secret's placeholder
 */
export function assertExtraLines(
  subject: ErrorSubject,
  lines: readonly string[] | undefined,
  isOpening: (line: string) => string | undefined,
): void {
  Refusals.gather(subject, (refusals) =>
    refusals.each(lines ?? [], (line) => {
      assertOneLine(subject, line);
      const reason = isOpening(line);
      if (reason !== undefined) refusals.add(reason);
    }),
  );
}

function assertOneLine(subject: ErrorSubject, line: string): void {
  // eslint-disable-next-line no-control-regex -- control characters are what is looked for
  if (/[\u0000-\u001f\u007f]/.test(line)) {
    throw new ValidationError(
      subject,
      `extra line must not contain control characters, got ${JSON.stringify(line)}: write one line an entry`,
    );
  }
  if (line.trim() === '') {
    throw new ValidationError(subject, 'extra line must not be empty, got "": leave it out');
  }
  assertNoPlaceholder(subject, line);
}

/**
 * Refuses extra lines that repeat a rendered setting.
 * @param own lines of the same section, as rendered
 * @param keyOf names the setting of a line, e.g. `timeout client`; nothing for a repeatable setting
 * @param ways the option to use instead, by setting; a setting without an entry is fixed
 * @throws ValidationError with each line that has the key of one of `own`
 */
export function assertNoContradiction(
  subject: ErrorSubject,
  own: readonly string[],
  extra: readonly string[] | undefined,
  keyOf: (line: string) => string | undefined,
  ways: Readonly<Record<string, string>>,
): void {
  if (extra === undefined || extra.length === 0) return;
  const computed = new Map(own.map((line) => [keyOf(line), line] as const));
  Refusals.gather(subject, (refusals) => {
    for (const line of extra) {
      const key = keyOf(line);
      const other = key === undefined ? undefined : computed.get(key);
      if (key === undefined || other === undefined) continue;
      const way = Object.hasOwn(ways, key) ? ways[key] : undefined;
      refusals.add(
        `extra line must not contradict "${other}", got "${line}": ${way ?? 'leave it out, it is fixed'}`,
      );
    }
  });
}
