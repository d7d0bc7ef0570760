/** Collects the drift of a stack from its hosts and from a plan. */
import { References } from '../../core/terraform/expressions/references';
import { ALL_SCRIPTS } from '../../rollout/agent/files/checksums';
import { Difference } from '../../rollout/agent/health/drift-lines';
import { DriftStatus, readDrift } from '../../rollout/agent/health/drift-status';
import { GroupStatus } from '../../rollout/agent/health/group-status';
import { HostStatus } from '../../rollout/agent/health/host-status';
import { Repairs } from '../../rollout/agent/input';
import {
  AgentCall,
  askAgent,
  declarationsAgents,
  GroupAgent,
  groupAgents,
} from '../../rollout/stack/stack-agents';
import { listMachines } from '../project/chosen-machine';
import { compareDeclarations, prepareDeclarations } from '../project/declarations';
import { Stack } from '../project/project';
import { FoundDrift } from './drift-checks';
import { isChanged, Plan } from './plan-changes';

type Comparison = DriftStatus & Pick<GroupStatus, 'name' | 'uncompared'>;

/** Does not fail for a cluster that cannot be asked, since it may have nothing to do with the command. */
export async function findDrift(
  stack: Stack,
  configuration: References,
  plan: Plan,
): Promise<readonly FoundDrift[]> {
  const ofHosts = [...listEditedFiles(plan), ...listResizedHosts(stack, configuration, plan)];
  const groups = groupAgents(stack.directory).map(async (agent) => {
    const { hosts, ...status } = await askStatus(agent);
    const found = combine(status, agent, plan);
    const files = hosts.flatMap(({ host, differing }) =>
      differing
        .filter((path) => path !== ALL_SCRIPTS)
        .map((object): Difference => ({
          kind: 'host',
          host,
          object,
          text: `${object} differs from the code`,
        })),
    );
    const own = ofHosts.filter(({ host }) => agent.request.hosts.some(({ name }) => name === host));
    const isOutdated = hosts.length > 0 && hosts.every(({ differing }) => differing.length > 0);
    return {
      ...found,
      ...(isOutdated && { uncompared: 'its hosts have other files than the code' }),
      revertible: [...found.revertible, ...files, ...own],
      isUnfinished: found.isUnfinished || hosts.some(({ configuration: digest }) => digest === undefined),
    };
  });
  const agents = declarationsAgents(stack.directory);
  const declarations = (await prepareDeclarations(stack)).map(async (prepared, index) =>
    combine(await compareDeclarations(prepared), agents[index], plan),
  );
  return Promise.all([...groups, ...declarations]);
}

/**
 * Describes the kept values that a restart of some services would lose. The roll-out would stop for them, but
 * only after Terraform has begun the replacement.
 */
export async function listLostByRestart(
  agent: GroupAgent,
  { hosts, keptValues }: GroupStatus,
  isRestarted: (service: HostStatus) => boolean,
): Promise<readonly string[]> {
  const services = hosts
    .filter((each) => each.problem === undefined && isRestarted(each))
    .map(({ host, service }) => ({ host, service }));
  if (keptValues === undefined || services.length === 0) return [];
  const lost = await askAgent(agent, { command: 'lost-by-restart', services });
  return lost.map((text) => text.replaceAll('\n', '\n  '));
}

function askStatus(agent: GroupAgent): Promise<GroupStatus> {
  return askAgent(agent, { command: 'status' }).catch((error: unknown) => ({
    name: agent.request.name,
    hosts: [],
    uncompared: (error as Error).message,
  }));
}

function combine(
  { name, uncompared, ...status }: Comparison,
  agent: AgentCall | undefined,
  { resource_changes: changes = [] }: Plan,
): FoundDrift {
  const step = changes.find(({ address }) => address === `terraform_data.${agent?.resource}`);
  return {
    ...readDrift(status),
    name,
    uncompared,
    isRolledOut: step !== undefined && isChanged(step),
    isUnfinished: step?.action_reason === 'replace_because_tainted',
  };
}

/** Only a plan compares the installed files with the delivered ones. */
function listEditedFiles({ prior_state: state }: Plan): readonly Difference[] {
  return (state?.values?.root_module.resources ?? []).flatMap(({ type, values }) => {
    const { rollOut, repairs } = (values['result'] ?? {}) as Readonly<Partial<Record<string, string>>>;
    if (type !== 'external' || rollOut === undefined || repairs === undefined) return [];
    const { files = [] } = JSON.parse(repairs) as Repairs;
    return files.map((place): Difference => {
      const [host = '', service] = place.split('/');
      return { kind: 'host', host, text: `a file of service ${service} was edited` };
    });
  });
}

/** Terraform ignores an instance type that was changed in the console, but a roll-out reverts it. */
function listResizedHosts(
  stack: Stack,
  configuration: References,
  { resource_changes: changes = [] }: Plan,
): readonly Difference[] {
  const machines = listMachines(stack);
  return changes.flatMap(({ type, address, change: { before } }) => {
    const [running, declared] = [before, configuration.findBlock(address)].map(
      (each) => each?.['instance_type'],
    );
    if (type !== 'alicloud_instance' || typeof running !== 'string' || typeof declared !== 'string')
      return [];
    if (running === declared || declared.includes('${')) return [];
    const { hosts = [] } = machines.find(({ name }) => name === before?.['instance_name']) ?? {};
    const text = `its instance type is ${running}, but the code declares ${declared}`;
    return hosts.map(({ host }): Difference => ({ kind: 'host', host, text }));
  });
}
