import { TerraformStack, Testing } from 'cdktf';

type Values = Readonly<Record<string, unknown>>;

/** The parts of a stack's JSON that tests read. */
export interface Synthesised {
  readonly resource: Readonly<Record<string, Readonly<Record<string, Values>>>>;
  readonly output: Readonly<Record<string, { readonly value: unknown; readonly sensitive?: boolean }>>;
}

export function synthesised(stack: TerraformStack): Synthesised {
  return JSON.parse(Testing.synth(stack, true)) as Synthesised;
}

/** Lists the resources of a type. */
export function all({ resource }: Synthesised, type: string): Values[] {
  return Object.values(resource[type] ?? {});
}

/** Lists the ports of a group of hosts that are open to a network. */
export function openPorts({ resource }: Synthesised, group: string): unknown[] {
  const ports = Object.entries(resource['alicloud_security_group_rule'] ?? {})
    .filter(
      ([id, rule]) => id.startsWith(`ecs_${group}_`) && 'cidr_ip' in rule && rule['policy'] === 'accept',
    )
    .map(([, rule]) => rule['port_range']);
  return [...new Set(ports)];
}

/** Lists each resource by its type, its id and its address. */
export function identitiesOf({ resource }: Synthesised): string[] {
  return Object.entries(resource).flatMap(([type, resources]) =>
    Object.entries(resources).map(([id, { private_ip: address }]) => JSON.stringify([type, id, address])),
  );
}
