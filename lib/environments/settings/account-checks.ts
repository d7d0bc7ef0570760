/** Checks the settings of the network, the billing and the disks against each other. */
import { SMALLEST_GIB } from '../../alicloud/instance/machine';
import { EnvironmentSettings } from '../schema/settings-schema';
import { isRecord } from '../schema/values';

const LEVELS = { dataDiskGiB: 'diskPerformanceLevel', systemDiskGiB: 'systemDiskPerformanceLevel' } as const;

/** The settings of a new VPC, each with its fix for an environment with `vswitches`. */
const NEW_VPC_SETTINGS = {
  zones: 'remove it, since each vSwitch names its zone',
  cidr: 'remove it, since each vSwitch names its CIDR block',
  natGateway:
    "remove it, and add SNAT entries for the vSwitches to your VPC's NAT gateway if the machines need the internet, as for imageBucket.region",
  natVswitch: 'remove it',
};

/** Returns whether settings, which may still be wrong, name `vswitches`. */
export function hasVswitches(values: unknown): values is Readonly<Record<string, unknown>> {
  return isRecord(values) && values['vswitches'] !== undefined;
}

/** Lists the settings of a new VPC that are given together with `vswitches`. */
export function listUnusedNetworkSettings(values: unknown): readonly string[] {
  if (!hasVswitches(values)) return [];
  return Object.entries(NEW_VPC_SETTINGS)
    .filter(([name]) => values[name] !== undefined && values[name] !== false)
    .map(([name, fix]) => `${name}: has no effect together with vswitches: ${fix}`);
}

/** Lists the zones that are outside the region, and the vSwitches that are repeated. */
export function listZoneProblems({ region, zones, vswitches }: EnvironmentSettings): readonly string[] {
  const foreign = zones.flatMap((zone, index) => {
    const path = vswitches === undefined ? `zones.${index}` : `vswitches.${index}.zone`;
    // us-west-1a belongs to us-west-1, and cn-hangzhou-h to cn-hangzhou.
    return zone.replace(/-?[a-z]$/, '') === region
      ? []
      : [`${path}: must be a zone of ${region}, got ${zone}`];
  });
  const repeated = (vswitches ?? []).flatMap((vswitch, index, all) =>
    (['id', 'zone'] as const)
      .filter((key) => all.findIndex((other) => other[key] === vswitch[key]) < index)
      .map(
        (key) =>
          `vswitches.${index}.${key}: must be unique, got ${vswitch[key]} twice: list one vSwitch per zone`,
      ),
  );
  return [...foreign, ...repeated];
}

/** Lists the options of a subscription that are set for pay-as-you-go machines. */
export function listBillingProblems({ billing }: Pick<EnvironmentSettings, 'billing'>): readonly string[] {
  if (billing?.method !== 'pay-as-you-go') return [];
  return (['months', 'autoRenew'] as const)
    .filter((key) => billing[key] !== undefined)
    .map((key) => `billing.${key}: has no effect with pay-as-you-go: remove it`);
}

/** Lists why the cloud does not sell a disk of this size and category at its performance level. */
export function listDiskProblems(
  settings: EnvironmentSettings,
  size: keyof typeof LEVELS,
): readonly string[] {
  const { [LEVELS[size]]: level, [size]: sizeGiB, diskCategory = 'cloud_essd' } = settings;
  if (level === undefined) return [];
  if (diskCategory !== 'cloud_essd')
    return [`${LEVELS[size]}: needs the diskCategory cloud_essd, got ${diskCategory}: remove one of them`];
  if (sizeGiB >= SMALLEST_GIB[level]) return [];
  return [
    `${size}: must be at least ${SMALLEST_GIB[level]} for ${level}, got ${sizeGiB}: raise it, or lower ${LEVELS[size]}`,
  ];
}
