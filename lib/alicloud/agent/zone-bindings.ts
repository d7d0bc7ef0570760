/** Applies changes of a DNS zone's networks, and keeps the VPCs that others have bound to it. */
import { AgentError, problemOf } from '../../rollout/agent/agent-error';
import { readInput, requireMember } from '../../rollout/agent/input';
import { RollOutIo } from '../../rollout/rules/control';
import { CloudApi } from './api/cloud-api';
import { findWorkingCredentials } from './api/credentials';
import { DeclaredZone, EcsInput } from './input';
import { clearZoneVpcs, listZoneVpcs, markZoneVpcs } from './run-markers';

/** See "DescribeZoneInfo" and "BindZoneVpc" in the API reference of PrivateZone. */
interface ZoneInfo {
  readonly BindVpcs?: {
    readonly Vpc?: readonly {
      readonly VpcId: string;
      readonly RegionId: string;
      readonly VpcType?: string;
    }[];
  };
}

/** Hands the VPCs of the last deploy to `bindZone`. Only a destroy step can read them from the state. */
export function recordZone({ id, vpcs }: DeclaredZone): void {
  markZoneVpcs(
    id,
    vpcs.map(({ vpcId }) => vpcId),
  );
}

/** Binds the declared VPCs, and unbinds those that were removed from the code. Otherwise calls no API. */
export async function bindZone(variables: NodeJS.ProcessEnv, io: Pick<RollOutIo, 'print'>): Promise<void> {
  const input = readInput<EcsInput>(variables);
  const zone = requireMember(input, 'zone');
  const bound = requireMember(input, 'boundVpcs');
  const declared = zone.vpcs.map(({ vpcId }) => vpcId);
  const removed = listZoneVpcs(zone.id).filter((id) => bound.includes(id) && !declared.includes(id));
  const changes = [
    ...declared.filter((id) => !bound.includes(id)).map((id) => `bind ${id}`),
    ...removed.map((id) => `unbind ${id}`),
  ].join(', ');
  if (changes !== '') {
    io.print(`${zone.name}: ${changes}`);
    try {
      const region = zone.vpcs[0]?.regionId ?? '';
      const credential = await findWorkingCredentials(variables, region, input.identity ?? undefined);
      await writeBindings(new CloudApi('pvtz', { region, credential, variables }), zone, removed);
    } catch (error) {
      throw new AgentError(
        `cannot change the VPCs of ${zone.name}: ${problemOf(error)}\nFix that, or ${changes} in the console. Then deploy again.`,
      );
    }
  }
  clearZoneVpcs(zone.id);
}

/** The API replaces the whole list. It is read again here, since a saved plan may be days old. */
async function writeBindings(
  api: CloudApi,
  { id: ZoneId, vpcs }: DeclaredZone,
  removed: readonly string[],
): Promise<void> {
  const { BindVpcs } = (await api.request('DescribeZoneInfo', { ZoneId })) as ZoneInfo;
  if (BindVpcs === undefined) throw new AgentError('DescribeZoneInfo returned no data');
  const all = new Map<string, object>(
    vpcs.map(({ vpcId: VpcId, regionId: RegionId }) => [VpcId, { VpcId, RegionId }]),
  );
  for (const { VpcId, RegionId, VpcType } of BindVpcs.Vpc ?? [])
    if (!removed.includes(VpcId)) all.set(VpcId, { VpcId, RegionId, VpcType });
  await api.request('BindZoneVpc', { ZoneId, Vpcs: [...all.values()] });
}
