/** Reads the times that users type, as in `logs --since` and `restore --at`. */
import { InvalidArgumentError } from 'commander';

/** The seconds since 1970 that a typed time covers: one second, one minute or one day. */
export interface TimeSpan {
  readonly from: number;
  readonly until: number;
  /** The time zone in which it was read. */
  readonly zone: string;
}

const DATE = String.raw`(?<year>\d{4})[-/](?<month>\d\d?)[-/](?<day>\d\d?)`;
const CLOCK = String.raw`(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,]\d+)?)?`;
const ZONE = String.raw`(?<utc>Z|UTC|GMT)? ?(?:(?<sign>[+-])(?<hours>0?\d|1[0-4]):?(?<minutes>[0-5]\d)?)?`;
const TIME = new RegExp(`^(?:${DATE}(?:T| |$))?(?:${CLOCK})? ?${ZONE}$`, 'i');

/**
 * A time without a zone is in this machine's, and one without a date is today's.
 * @param expected the sentence that tells the user what the option accepts
 * @throws InvalidArgumentError for other text, and for a date or time that does not exist
 */
export function parseTime(text: string, expected: string, now = new Date()): TimeSpan {
  const parts = TIME.exec(text.trim().replace(/\s+/g, ' '))?.groups ?? {};
  const { year, month, day, hour, minute, second, utc, sign, hours = '', minutes = '00' } = parts;
  if (year === undefined && hour === undefined) throw new InvalidArgumentError(expected);
  const offset = sign === undefined ? '' : `${sign}${hours.padStart(2, '0')}:${minutes}`;
  const timeZone = offset || (utc === undefined ? Temporal.Now.timeZoneId() : 'UTC');
  const today = now.toTemporalInstant().toZonedDateTimeISO(timeZone).toPlainDate().toPlainDateTime();
  const fields = Object.entries({ year, month, day, hour, minute, second }).flatMap(([name, digits]) =>
    digits === undefined ? [] : [[name, Number(digits)] as const],
  );
  try {
    const first = today.with(Object.fromEntries(fields), { overflow: 'reject' });
    const last = first.add({ seconds: hour === undefined ? 86_399 : second === undefined ? 59 : 0 });
    const secondsOf = (time: Temporal.PlainDateTime): number =>
      time.toZonedDateTime(timeZone).epochMilliseconds / 1000;
    return { from: secondsOf(first), until: secondsOf(last), zone: offset ? `UTC${offset}` : timeZone };
  } catch {
    throw new InvalidArgumentError(`There is no such date or time. ${expected}`);
  }
}
