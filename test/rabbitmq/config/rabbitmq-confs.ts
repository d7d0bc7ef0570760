import * as fc from 'fast-check';
import { PeerDiscovery, RabbitMqConf, ResourceLimit } from '../../../lib/rabbitmq/config/rabbitmq-conf';
import { DEFAULT_PLUGINS } from '../../../lib/rabbitmq/service/plugins';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';

export const TYPICAL: RabbitMqConf = {
  clusterName: 'orders',
  version: RabbitMqVersion.V4_3,
  plugins: DEFAULT_PLUGINS,
};

const anyHostName = fc.stringMatching(/^[a-z][a-z0-9]{0,9}(-[a-z0-9]{1,4})?$/);

const anyLimit = (max: number): fc.Arbitrary<ResourceLimit> =>
  fc.oneof(
    fc.double({ min: 0.1, max, noNaN: true }).map((relative) => ({ relative: Number(relative.toFixed(3)) })),
    fc.constantFrom(0.1, max).map((relative) => ({ relative })),
    fc.integer({ min: 16, max: 1_073_741_824 }).map((absoluteMiB) => ({ absoluteMiB })),
  );

/** Any configuration that `renderRabbitMqConf` accepts. */
export const anyRabbitMqConf: fc.Arbitrary<RabbitMqConf> = fc
  .record(
    {
      clusterName: anyHostName,
      version: fc.constantFrom(RabbitMqVersion.V3_10, RabbitMqVersion.V4_2, RabbitMqVersion.V4_3),
      plugins: fc.subarray([...DEFAULT_PLUGINS]),
      memoryMiB: fc.integer({ min: 64, max: 1_073_741_824 }),
      memoryWatermark: anyLimit(0.9),
      diskFreeLimit: anyLimit(10),
      netTickTimeSeconds: fc.integer({ min: 5, max: 600 }),
      heartbeatSeconds: fc.integer({ min: 0, max: 65_535 }),
      logLevel: fc.constantFrom('debug', 'info', 'warning', 'error', 'critical', 'none'),
    },
    { requiredKeys: ['clusterName', 'version', 'plugins'] },
  )
  // A watermark that is not below the memory limit is rejected.
  .filter(
    ({ memoryMiB = Infinity, memoryWatermark = { relative: 0.6 } }) =>
      'relative' in memoryWatermark || memoryWatermark.absoluteMiB < memoryMiB,
  );

/** Any peers that `renderPeerDiscovery` accepts. */
export const anyPeerDiscovery: fc.Arbitrary<PeerDiscovery> = fc.record({
  nodes: fc.uniqueArray(anyHostName, { minLength: 1, maxLength: 7 }),
});
