import { retentionDays } from '../../lib/monitoring/config/retention';

describe('the retention', () => {
  it.each([
    [undefined, 30],
    [100, 30],
    [39, 30],
    [38, 29],
    [20, 1],
  ])('on a disk of %s GiB is %s days', (diskGiB, days) => {
    expect(retentionDays('monitoring', undefined, diskGiB)).toBe(days);
  });

  it('is rejected with the disk size that it would need', () => {
    expect(() => retentionDays('monitoring', 365, 100)).toThrow('use at most 129, or a disk of 248 GiB');
    expect(retentionDays('monitoring', 365, 248)).toBe(365);
  });
});
