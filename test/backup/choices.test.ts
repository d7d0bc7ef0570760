import { chooseBackup, secondsAt } from '../../lib/command/stored-backups';
import { shortfalls } from '../../lib/command/verify';
import { backupStatusOf, StoredBackup } from '../../lib/rollout/operator/backups';

const WISH = { group: 'cache', product: 'valkey' };

function backup(time: number, others: Partial<StoredBackup> = {}): StoredBackup {
  return {
    id: `at-${time}`,
    time,
    bytes: 1,
    isOwn: true,
    format: '1',
    product: 'valkey',
    reason: 'schedule',
    ...others,
  };
}

describe('the backup that a restore takes', () => {
  it('is the newest, but not the state that an interrupted restore has saved', () => {
    expect(chooseBackup([backup(1), backup(2), backup(3, { reason: 'restore' })], WISH).time).toBe(2);
  });

  it('is the newest up to a time, whose minute has all its seconds', () => {
    const at = secondsAt('1970-01-01T00:01Z');
    expect(
      chooseBackup([backup(60), backup(119, { reason: 'restore' }), backup(120)], { ...WISH, at }).time,
    ).toBe(119);
  });

  it.each<[string, StoredBackup[]]>([
    ['there is no backup of cache', []],
    ['has format 2, and this release reads up to 1', [backup(1, { format: '2' })]],
    ['is of kafka, not of valkey', [backup(1, { product: 'kafka' })]],
    ['has backups of two clusters', [backup(1, { isOwn: false }), backup(2)]],
  ])('is refused: %s', (words, backups) => {
    expect(() => chooseBackup(backups, WISH)).toThrow(words);
  });

  it.each(['yesterday', '2026-12-24', '2026-13-24 18:00'])('is not named by %s', (text) => {
    expect(() => secondsAt(text)).toThrow('Write e.g.');
  });
});

describe('the status of backups', () => {
  const well = { newest: 100, overdue: 300, failed: 0, failure: '' };

  it('has a failure until any host has taken a backup after it', () => {
    const failing = { ...well, failed: 150, failure: 'no room' };
    expect(backupStatusOf([well, failing], 200).problem).toBe('no room');
    expect(backupStatusOf([{ ...well, newest: 160 }, failing], 200).problem).toBeUndefined();
  });

  it('is overdue once every host says so', () => {
    expect(backupStatusOf([well, { ...well, overdue: 500 }], 400).problem).toBeUndefined();
    expect(backupStatusOf([well, well], 400).problem).toBe('the next is overdue');
  });
});

describe('a verified backup', () => {
  const record = { counts: { keys: 1000 }, passwords: {} };

  it('lacks nothing of a quiet cluster', () => {
    expect(shortfalls(record, { keys: 1001 })).toEqual([]);
    expect(shortfalls(record, { keys: 999 })).toEqual(['1 of 1000 keys are missing']);
  });

  it('may lack a little of a busy one', () => {
    expect(shortfalls({ ...record, wasBusy: true }, { keys: 890 })).toEqual([]);
    expect(shortfalls({ ...record, wasBusy: true }, {})).toEqual(['1000 of 1000 keys are missing']);
  });

  it('has a record', () => {
    expect(shortfalls({ passwords: {} }, { keys: 5 })).toEqual(['nothing was recorded with it']);
  });
});
