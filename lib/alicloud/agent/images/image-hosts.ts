import { omitUndefined } from '../../../core/model/options/options';
import { ProviderIdentity } from '../api/credentials';
import { ImageHosts } from '../input';
import { listInstances } from '../instance/instance-search';
import { Machine } from '../instance/machine';
import { logIn } from '../step';

/** Lists the declared machines that already exist and accept commands. */
export async function listOnlineMachines(
  { region, firewalls, machines }: ImageHosts,
  identity?: ProviderIdentity,
): Promise<readonly Machine[]> {
  const { api, assistant } = await logIn({ region, ...omitUndefined({ identity }) }, undefined);
  const found = await Promise.all(
    firewalls.map((SecurityGroupId) => listInstances(api, { SecurityGroupId })),
  );
  const online = found
    .flat()
    .filter(({ name }) => machines.includes(name))
    .map(({ name, id }) => new Machine(assistant, name, id))
    .map(async (machine) => ((await machine.answers(0)) ? [machine] : []));
  return (await Promise.all(online)).flat();
}
