import { chooseBackup } from '../../lib/command/backup/backup-choice';
import { parseAt } from '../../lib/command/backup/backup-time';
import { backupLines } from '../../lib/command/backup/stored-backups';
import { StoredBackup } from '../../lib/rollout/operator/backup/stored-backup';

const NOW = 1000;
const OTHER = { isOwn: false, cluster: 'b'.repeat(32) };
const SAFETY = { reason: 'restore' };

const idOf = (time: number): string => String(time).padStart(8, '0');

function backup(time: number, others: Partial<StoredBackup> = {}): StoredBackup {
  const own = {
    isOwn: true,
    isOfThisState: true,
    cluster: 'a'.repeat(32),
    format: '1',
    product: 'valkey',
    reason: 'schedule',
  };
  return { id: idOf(time), time, bytes: 1, ...own, ...others };
}

function choose(backups: readonly StoredBackup[], at?: string): number {
  const wish = { group: 'cache', product: 'valkey', now: NOW };
  return chooseBackup(backups, { ...wish, at: at === undefined ? at : parseAt(at) }).time;
}

const COLLAPSED = [backup(1), backup(2, { collapsedFrom: idOf(1) }), backup(3, { collapsedFrom: idOf(1) })];
const TWO = [backup(1), backup(61, OTHER), backup(62)];

describe('the backup that restore and verify use', () => {
  it.each<[string, StoredBackup[], string | undefined, number]>([
    ['the newest', [backup(1), backup(2)], undefined, 2],
    ['no safety backup', [backup(1), backup(2), backup(3, SAFETY)], undefined, 2],
    ['none from the future', [backup(1), backup(NOW + 301)], undefined, 1],
    ['one of a clock that is a little ahead', [backup(1), backup(NOW + 300)], undefined, NOW + 300],
    ['that of the lost cluster, while the new one has none', [backup(1, OTHER)], undefined, 1],
    ['the same again', [backup(1, OTHER), backup(2, { ...SAFETY, precedes: idOf(1) })], undefined, 1],
    [
      'the newest after an older was restored',
      [backup(2, { ...SAFETY, precedes: 'file' }), backup(3)],
      undefined,
      3,
    ],
    [
      'that of the cluster that went on',
      [backup(1, { ...OTHER, isSuperseded: true }), backup(2)],
      undefined,
      2,
    ],
    ['the one before a collapse, by id', COLLAPSED, idOf(1), 1],
    ['a collapsed one, as the latest', COLLAPSED, 'latest', 3],
    ['the latest of this cluster', [backup(1), backup(2, OTHER), backup(3, SAFETY)], 'latest', 1],
    ['one from the future, by id', [backup(1), backup(9999)], idOf(9999), 9999],
    ["another cluster's, by its listed time", TWO, '1970-01-01T00:01:01Z', 61],
    ['the newest up to a time with one cluster', TWO, '1970-01-01T00:00Z', 1],
    [
      'a safety backup, by its minute',
      [backup(60), backup(119, SAFETY), backup(120)],
      '1970-01-01T00:01Z',
      119,
    ],
  ])('is %s', (_, backups, at, time) => {
    expect(choose(backups, at)).toBe(time);
  });

  it.each<[string, StoredBackup[], string | undefined, RegExp]>([
    ['without any', [], undefined, /There is no backup of cache/],
    [
      'of a newer format',
      [backup(1, { format: '2' })],
      undefined,
      /has format 2, but this release reads only up to 1/,
    ],
    ['of another product', [backup(1, { product: 'kafka' })], undefined, /is of kafka, not of valkey/],
    [
      'beside that of an empty cluster',
      [backup(1, OTHER), backup(2)],
      undefined,
      /2 clusters.*\n.*01 .*\n.*02 /,
    ],
    ["beside a neighbour's newer one", [backup(1), backup(2, OTHER)], undefined, /backups of 2 clusters/],
    ['after a first restore', [backup(1, OTHER), backup(2), backup(3, SAFETY)], undefined, /of 2 clusters/],
    ['of two clusters up to a minute', TWO, '1970-01-01T00:01Z', /backups of 2 clusters/],
    ['after a collapse', COLLAPSED, undefined, /less than half.*--at latest:\n.*00000001 .*\n.*00000003 .*$/],
    [
      'when a restore is repeated without its --at',
      [backup(1), backup(2), backup(3, { ...SAFETY, precedes: idOf(1) })],
      undefined,
      /last restore of cache used --at 00000001.*\n.*00000001 .*\n.*00000002 /,
    ],
    [
      'when a restore is repeated without its --of',
      [backup(2), backup(3, { ...SAFETY, precedes: `old/${idOf(1)}` })],
      undefined,
      /used --of old --at 00000001/,
    ],
    ['without its --from', [backup(2), backup(3, { ...SAFETY, precedes: 'file' })], undefined, /used --from/],
    [
      'among safety backups',
      [backup(1, SAFETY)],
      undefined,
      /No backup of cache matches.*\n.*before a restore/,
    ],
    ['before the oldest', [backup(60)], '1970-01-01T00:00Z', /No backup of cache matches/],
    ['as the latest of a cluster without one', [backup(1, OTHER)], 'latest', /No backup of cache matches/],
    ['by an unknown id', [backup(1)], 'abcdef12', /no backup with the id abcdef12/],
  ])('is not guessed %s', (_, backups, at, message) => {
    expect(() => choose(backups, at)).toThrow(message);
  });
});

it('the list of backups has their origin, age and counts', () => {
  const backups = [
    backup(0, { ...OTHER, stack: 'prod', bytes: 55_000, counts: { keys: 500, users: 2 } }),
    backup(3 * 86_400 - 600, { cluster: 'deployment:0a', collapsedFrom: idOf(0), ...SAFETY }),
    backup(60 * 86_400),
  ];
  expect(backupLines(backups, 3 * 86_400)).toEqual([
    '1970-01-01T00:00:00Z  00000000    53.7 KiB     3 d ago  by schedule, of another cluster bbbbbbbb in stack prod  500 keys, 2 users  (kept: the last before a collapse)',
    '1970-01-03T23:50:00Z  00258600         1 B  10 min ago  before a restore, of this cluster',
    '1970-03-02T00:00:00Z  05184000         1 B  IN THE FUTURE  by schedule, of this cluster aaaaaaaa',
  ]);
});
