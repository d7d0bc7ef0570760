/** Finds what uses the library's resources from outside their state, so that `discard` leaves them. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readState } from '../../core/terraform/cli/stack-state';
import { addressOf, StateResource } from '../../core/terraform/cli/state-file';
import { askAgent } from '../../rollout/stack/stack-agents';
import { AccountAgent } from '../project/cloud-accounts';
import { Stack } from '../project/project';
import { StackConfiguration } from '../project/stack-configuration';
import { isZoneStep } from './discard-scope';

/** The address of one of the library's resources, and what uses it. */
export type ResourceUse = readonly [address: string, user: string];

/** Finds the outputs that other stacks of the app have read. A state that cannot be read may have all. */
export async function findUsesByStacks(
  { name, directory }: Stack,
  configuration: StackConfiguration,
): Promise<readonly ResourceUse[]> {
  const uses: ResourceUse[] = [];
  for (const other of readdirSync(dirname(directory)).filter((each) => each !== name)) {
    const folder = join(dirname(directory), other);
    const names = new Set(readFileSync(join(folder, 'cdk.tf.json'), 'utf8').match(/(?<=\.outputs\.)[\w-]+/g));
    const outputs = Object.entries(configuration.file.output ?? {}).filter(([output]) => names.has(output));
    if (outputs.length === 0) continue;
    const state = await readState(folder).catch(() => undefined);
    const read = outputs.flatMap(([output, block]) =>
      state?.includes(`"${output}"`) === false ? [] : [block],
    );
    uses.push(
      ...configuration.findOwnReferences(read).map((address): ResourceUse => [address, `stack ${other}`]),
    );
  }
  return uses;
}

/**
 * Finds the VPCs and security groups that have an instance of another state, or of none.
 * @param resources of the library, in the account and region of `agent`
 */
export async function findUsesByInstances(
  agent: AccountAgent,
  resources: readonly StateResource[],
): Promise<readonly ResourceUse[]> {
  const all = resources.flatMap((each) =>
    each.instances.map(({ attributes }) => ({ ...attributes, type: each.type, address: addressOf(each) })),
  );
  const places = all.filter(({ type }) => type === 'alicloud_vpc' || type === 'alicloud_security_group');
  const vpcOf = (each: { readonly id?: string; readonly vpc_id?: string }): string =>
    each.vpc_id ?? each.id ?? '';
  const uses: ResourceUse[] = [];
  for (const vpc of new Set(places.map(vpcOf))) {
    const found = await askAgent(agent, { command: 'instances', vpc });
    for (const { id, securityGroups } of found.filter((one) => !all.some((each) => each.id === one.id))) {
      const used = places.filter((each) => [vpc, ...securityGroups].includes(each.id ?? ''));
      uses.push(...used.map(({ address }): ResourceUse => [address, `instance ${id}`]));
    }
  }
  return uses;
}

/** Finds declarations on a cluster elsewhere, and generated secrets that only an output has. */
export function findIndependentUses(
  configuration: StackConfiguration,
  accounts: readonly AccountAgent[],
): readonly ResourceUse[] {
  const own = [...configuration.own.keys()];
  const steps = own.filter((address) => {
    const commands = JSON.stringify(configuration.findBlock(address)?.['provisioner'] ?? []);
    if (isZoneStep(configuration, address)) return false;
    return commands.includes('/main.js ') && !accounts.some(({ program }) => commands.includes(program));
  });
  const internal = configuration.findOwnReferences(
    own.map((address) => ({ ...configuration.findBlock(address), depends_on: [] })),
  );
  const secrets = configuration
    .findOwnReferences(Object.values(configuration.file.output ?? {}).map((output) => output?.['value']))
    .filter((address) => address.startsWith('terraform_data.') && !internal.includes(address));
  return [
    ...steps.map((address): ResourceUse => [address, 'declarations on another cluster']),
    ...secrets.map((address): ResourceUse => [address, 'an output']),
  ];
}
