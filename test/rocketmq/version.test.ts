import { RocketMqVersion } from '../../lib/rocketmq/version';

describe('a version of RocketMQ', () => {
  it.each(['5.4', '4.9.8', '5', '5.5.0-beta', 'latest'])('is rejected where it is %s', (version) => {
    expect(() => RocketMqVersion.of(version)).toThrow(`version must be 5.5 or later, got "${version}"`);
  });

  it('is as precise as it was given', () => {
    expect(['5.5', '5.5.1'].map((version) => String(RocketMqVersion.of(version)))).toEqual(['5.5', '5.5.1']);
  });

  it('is warned of where it is later than those that this library knows', () => {
    const later = RocketMqVersion.of('5.10');
    expect([later.isKnown, RocketMqVersion.V5_5.isKnown]).toEqual([false, true]);
    expect(later.newerSeriesWarning).toContain('5.10');
  });
});
