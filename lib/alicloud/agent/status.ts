import { HostStatus } from '../../rollout/agent/host-status';
import { FoundHosts } from '../../rollout/operator/reached-group';
import { CloudAssistant } from './cloud-assistant';
import { IEcsApi, Parameters } from './ecs-api';
import { findInstances } from './instance';
import { idsOf } from './instance-lock';
import { Machine } from './machine';
import { placedHost } from './placed-host';
import { MachineAgentHost, MachineAgentGroup } from './request';
import { UNKNOWN } from '../../rollout/agent/request';

/**
 * Finds the machines of a group by their tags, and reports why the other hosts are unreachable.
 * @throws AgentError if the cloud does not answer
 */
export async function foundMachines(
  api: IEcsApi,
  assistant: CloudAssistant,
  group: MachineAgentGroup,
): Promise<FoundHosts & { readonly instanceIds: readonly string[] }> {
  const instances = await findInstances(api, byTags(group.tags));
  const asked = await Promise.all(
    group.hosts.map(async (host) => {
      const found = instances.get(host.name);
      if (found === undefined) return down(host, 'has no machine: deploy');
      if (found.status !== 'Running')
        return down(host, `its machine is ${found.status.toLowerCase()}: deploy`);
      const machine = new Machine(assistant, host.name, found.id);
      if (await machine.answers(0)) return placedHost(api, group, host, machine);
      return down(host, 'the Cloud Assistant agent does not respond: check the machine in the ECS console');
    }),
  );
  const reached = asked.filter((each) => 'services' in each);
  const gone = asked.flatMap((each) => ('services' in each ? [] : each));
  return {
    reached,
    gone,
    instanceIds: idsOf(instances),
    isAbsent: () => Promise.resolve(instances.size === 0),
  };
}

/** Returns an instance filter for those `tags` that are known without Terraform. */
export function byTags(tags: MachineAgentGroup['tags']): Parameters {
  return { Tag: tags.filter((tag) => !tag.join().includes(UNKNOWN)).map(([Key, Value]) => ({ Key, Value })) };
}

function down({ name, services }: MachineAgentHost, problem: string): readonly HostStatus[] {
  return services.map((service) => ({ host: name, service: service.name, problem, differing: [] }));
}
