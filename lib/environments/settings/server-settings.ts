/** Separates the settings for Alibaba Cloud from those for own servers. */
import { ACCOUNT_SETTINGS } from '../schema/account-schema';
import { SERVER_SETTINGS } from '../schema/server-schema';
import { isRecord } from '../schema/values';

type Values = Readonly<Record<string, unknown>>;

/** Paths of settings. A star stands for any name. */
const CLOUD_ONLY_SETTINGS = [
  ...['region', 'zones', 'cidr', 'zoneSpread', 'natGateway', 'natVswitch', 'dnsZone', 'tags'],
  ...['instanceType', 'proxyInstanceType', 'image', 'os', 'docker', 'cloudInit', 'httpTokens', 'keyPair'],
  ...['rollOut', 'deploymentSet', 'renewSystemDisks', 'mayStop', 'deletionProtection', 'deleteDisks'],
  ...['systemDiskGiB', 'dataDiskGiB', 'kmsKey', 'secrets', 'ramRole', 'registryUser', 'insecureRegistries'],
  ...['diskCategory', ...Object.keys(ACCOUNT_SETTINGS)],
  ...['ramRole', 'diskPerformanceLevel', 'securityGroups', 'billing', 'overrides'].map(
    (key) => `clusters.*.${key}`,
  ),
  ...['ramPolicies', 'providerVersion', 'assumeRole', 'backend', 'backup.snapshots'],
  ...['clusters.*.slot', 'clusters.*.instanceType', 'clusters.*.dataDiskGiB'],
  ...['monitoring.instanceType', 'monitoring.dataDiskGiB', 'monitoring.cloudMonitor'],
];
const SERVERS_ONLY_SETTINGS = [...Object.keys(SERVER_SETTINGS), 'clusters.*.floatingAddress'];

/** Returns whether settings, which may still be wrong, name `machines`. */
export function isOfServers(values: unknown): values is Values {
  return isRecord(values) && values['machines'] !== undefined;
}

/** Lists a problem for each setting of the other platform. */
export function misplacedSettings(values: unknown): readonly string[] {
  const findGivenSettings = (paths: readonly string[]) =>
    paths.flatMap((path) => find(values, path.split('.')));
  if (!isOfServers(values))
    return findGivenSettings(SERVERS_ONLY_SETTINGS).map(
      ([path]) => `${path}: has no effect without machines: list your servers under machines, or remove it`,
    );
  return [
    ...findGivenSettings(CLOUD_ONLY_SETTINGS).map(
      ([path]) => `${path}: applies only to Alibaba Cloud, and has no effect with machines: remove it`,
    ),
    ...findGivenSettings(['backup.to.kind'])
      .filter(([, kind]) => kind === 'oss')
      .map(
        ([path]) =>
          `${path}: must be s3 or folder with machines, got oss: to use OSS, choose s3 with an access key`,
      ),
  ];
}

/** Gives each cluster the slot that the schema asks for. Nothing on servers depends on it. */
export function withSlots(values: Values): Values {
  const { clusters } = values;
  if (!isRecord(clusters)) return values;
  const numbered = Object.entries(clusters).map(
    ([name, own], index) => [name, isRecord(own) ? { ...own, slot: index + 1 } : own] as const,
  );
  return { ...values, clusters: Object.fromEntries(numbered) };
}

/** Lists the values at `path`, each with its own path. */
function find(values: unknown, [first, ...rest]: readonly string[]): (readonly [string, unknown])[] {
  return Object.entries(isRecord(values) ? values : {})
    .filter(([name, value]) => value !== undefined && (first === '*' || name === first))
    .flatMap(([name, value]) =>
      rest.length === 0
        ? [[name, value] as const]
        : find(value, rest).map(([path, found]) => [`${name}.${path}`, found] as const),
    );
}
