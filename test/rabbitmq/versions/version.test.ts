import { ValidationError } from '../../../lib/core/model/errors';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';

/**
 * Returns the getters of `version` that shape a cluster: all except its name and those derived only from it.
 */
function capabilities(version: RabbitMqVersion): Record<string, unknown> {
  const getters = Object.entries(Object.getOwnPropertyDescriptors(RabbitMqVersion.prototype))
    .filter(([, descriptor]) => 'get' in descriptor)
    .map(([name]) => name)
    .filter((name) => !['line', 'isKnown', 'newerSeriesWarning'].includes(name));
  expect(getters.length).toBeGreaterThan(10);
  return Object.fromEntries(getters.map((name) => [name, Reflect.get(version, name) as unknown]));
}

describe('RabbitMqVersion', () => {
  const { V3_11, V3_12, V3_13, V4_0, V4_1, V4_2, V4_3, V4_4 } = RabbitMqVersion;

  it('reads series and releases', () => {
    expect(RabbitMqVersion.of('4.0').toString()).toBe('4.0');
    expect(RabbitMqVersion.of('4.0.5').line).toBe('4.0');
    expect(RabbitMqVersion.of('4.0.5').toString()).toBe('4.0.5');
    expect(RabbitMqVersion.of('3.13.7').mirroredClassicQueues).toBe(true);
  });

  it.each(['', '4', '3.9', '3.14', '4.0.x', 'v4.0', '4.0.5-rc.1', ' 4.0', 'latest', '04.0', '4.00'])(
    'rejects %j',
    (version) => {
      expect(() => RabbitMqVersion.of(version)).toThrow(ValidationError);
      expect(() => RabbitMqVersion.of(version)).toThrow(
        `RabbitMqVersion.of: version must be one of 3.10, 3.11, 3.12, 3.13, 4.0, 4.1, 4.2, 4.3, 4.4, a later series, or a release of one, e.g. 4.3.6, got "${version}"`,
      );
    },
  );

  it.each(['4.5', '4.5.1', '4.10', '5.0'])(
    'takes %j, which it does not know, for the newest series',
    (version) => {
      const later = RabbitMqVersion.of(version);
      expect([later.isKnown, V4_4.isKnown]).toEqual([false, true]);
      expect(later.newerSeriesWarning).toContain(
        `version ${version} is newer than the newest that this library supports, 4.4`,
      );
      expect(capabilities(later)).toEqual(capabilities(V4_4));
    },
  );

  it('configures 4.4 like 4.3, as it did before the series was known', () => {
    expect(capabilities(V4_4)).toEqual(capabilities(V4_3));
  });

  it('compares by numbers', () => {
    expect(V3_11.isAtLeast(3, 9)).toBe(true);
    expect(V3_11.isAtLeast(3, 11)).toBe(true);
    expect(V3_11.isAtLeast(3, 12)).toBe(false);
    expect(V4_0.isAtLeast(3, 13)).toBe(true);
    expect(V3_13.isAtLeast(4, 0)).toBe(false);
  });

  it('knows what was removed in 4.0', () => {
    expect([V3_13, V4_0].map((version) => version.mirroredClassicQueues)).toEqual([true, false]);
    expect([V3_11, V3_12].map((version) => version.lazyQueues)).toEqual([true, false]);
  });

  it('knows what was added in 4.0', () => {
    expect([V3_13, V4_0].map((version) => version.defaultDeliveryLimit)).toEqual([undefined, 20]);
    expect([V3_13, V4_0, V4_2, V4_3].map((version) => version.quorumPriorityLevels)).toEqual([0, 2, 2, 32]);
    expect([V3_13, V4_0].map((version) => version.anonymousLogin)).toEqual([false, true]);
    expect([V3_11, V3_12].map((version) => version.relaxedRedeclaration)).toEqual([false, true]);
    expect([V3_13, V4_0].map((version) => version.quorumCriticalTool)).toEqual([
      'rabbitmq-diagnostics',
      'rabbitmq-queues',
    ]);
  });

  it('knows the metadata stores', () => {
    expect(V3_13.metadataStores).toEqual(['mnesia']);
    expect(V4_0.metadataStores).toEqual(['mnesia', 'khepri']);
    expect(V4_3.metadataStores).toEqual(['khepri']);
    expect([V4_1, V4_2].map((version) => version.defaultMetadataStore)).toEqual(['mnesia', 'khepri']);
  });

  it('knows what was removed in 4.3 and what came in between', () => {
    expect([V4_2, V4_3].map((version) => version.partitionHandling)).toEqual([true, false]);
    expect([V4_2, V4_3].map((version) => version.ramNodes)).toEqual([true, false]);
    expect([V4_2, V4_3].map((version) => version.countsReturns)).toEqual([true, false]);
    expect([V4_2, V4_3].map((version) => version.classicQueueVersions)).toEqual([[1, 2], [2]]);
    expect([V4_2, V4_3].map((version) => version.permitsStatistics)).toEqual([false, true]);
    expect([V4_2, V4_3].map((version) => version.transientQueues)).toEqual([true, false]);
    expect([V4_2, V4_3].map((version) => version.consumerTimeoutFloorMilliseconds)).toEqual([60_000, 1]);
    expect([V4_0, V4_1].map((version) => version.readyToServeClientsCheck)).toEqual([false, true]);
    expect([V3_11, V3_12].map((version) => version.policiesByQueueType)).toEqual([false, true]);
  });
});
