import { parseAt } from '../../lib/command/backup/backup-time';
import { timeOf } from '../../lib/command/backup/stored-backups';
import { TimeSpan } from '../../lib/command/typed-time';

const NOW = new Date('2026-12-29T20:00:00Z');

describe('the value of --at', () => {
  it.each([
    ['2026-12-29T16:07:25Z', '2026-12-29T16:07:25Z', 1, 'UTC'],
    ['2026-12-29T16:07:25.123Z', '2026-12-29T16:07:25Z', 1, 'UTC'],
    [' 2026-12-29  18:00 utc', '2026-12-29T18:00:59Z', 60, 'UTC'],
    ['2026-12-29 8:00+0800', '2026-12-29T00:00:59Z', 60, 'UTC+08:00'],
    ['2026/1/9 8:00 UTC+8', '2026-01-09T00:00:59Z', 60, 'UTC+08:00'],
    ['2026-12-29 08:00:00 -05:30', '2026-12-29T13:30:00Z', 1, 'UTC-05:30'],
    ['2028-02-29 Z', '2028-02-29T23:59:59Z', 86_400, 'UTC'],
    ['18:00 UTC', '2026-12-29T18:00:59Z', 60, 'UTC'],
    ['3:00+08', '2026-12-29T19:00:59Z', 60, 'UTC+08:00'],
  ])('%s lasts until %s', (text, until, seconds, zone) => {
    const span = parseAt(text, NOW) as TimeSpan;
    expect([timeOf({ time: span.until }), span.until - span.from + 1, span.zone]).toEqual([
      until,
      seconds,
      zone,
    ]);
  });

  it.each([
    ['2026-12-29 16:10', new Date(2026, 11, 29, 16, 10, 59)],
    ['2026-07-01', new Date(2026, 6, 1, 23, 59, 59)],
    ['8:00', new Date(NOW.getFullYear(), NOW.getMonth(), NOW.getDate(), 8, 0, 59)],
  ])("%s is in this machine's zone", (text, until) => {
    const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
    expect(parseAt(text, NOW)).toMatchObject({ until: until.getTime() / 1000, zone });
  });

  it.each([
    ['469D3AA9', { id: '469d3aa9' }],
    ['469d3aa9'.repeat(8), { id: '469d3aa9' }],
    ['latest', 'latest'],
  ])('%s is not a time', (text, at) => {
    expect(parseAt(text)).toEqual(at);
  });

  it.each(['2026-02-31 18:00', '2026-02-29', '2026-13-24 18:00', '24:00', '8:60'])(
    '%s does not exist',
    (text) => {
      expect(() => parseAt(text)).toThrow('no such date or time');
    },
  );

  it.each(['yesterday', '', 'Z', '+0800', '2026-12', '2026-12-29 18', '18:00 CST', '8:00+15'])(
    'is not %j',
    (text) => {
      expect(() => parseAt(text)).toThrow('Expected an id from "backup list"');
    },
  );
});
