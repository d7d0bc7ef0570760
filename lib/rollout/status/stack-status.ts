import { basename } from 'node:path';
import { GroupStatus } from '../agent/health/group-status';
import { DeclaredGroup } from '../agent/request';
import { StatusOptions } from '../operator/operation';
import { askAgent, GroupAgent, groupAgents } from '../stack/stack-agents';
import { completeDeployCommands } from '../stack/deploy-command';
import { askForStatuses } from './group-statuses';
import { chooseNextSteps, ProductAdvice } from './next-steps';
import { markUndeployed } from './undeployed-groups';

/**
 * Asks a stack's agents for the status of its hosts and published ports.
 * @param directory of the synthesised stack, e.g. `cdktf.out/stacks/prod`
 * @throws Error with one sentence if an agent fails, e.g. for the hosts of another project
 */
export async function stackStatus(
  directory: string,
  options: StatusOptions = {},
): Promise<readonly GroupStatus[]> {
  const statuses = await askForStatuses(directory, options);
  return (await markUndeployed(statuses, directory)).map((status) => addNextSteps(status, directory));
}

function addNextSteps(status: GroupStatus, directory: string): GroupStatus {
  if (status.state === 'not deployed') {
    const command = completeDeployCommands(`npx cdktf deploy ${basename(directory)}`, directory);
    return { ...status, nextSteps: [{ cause: 'missing', text: 'To deploy', command }] };
  }
  const { operator, hosts = [] } =
    groupAgents(directory).find(({ request }) => request.name === status.name)?.request ?? {};
  const nextSteps = chooseNextSteps(status, basename(directory), {
    ...operator,
    data: classifyData(hosts),
    continuesAlone: operator?.recover !== undefined && operator.recover.survivorLimit === undefined,
  }).map((step) => ({
    ...step,
    command: completeDeployCommands(step.command, directory),
  }));
  return nextSteps.length === 0 ? status : { ...status, nextSteps };
}

/** Data that a host shares with no other has a replica set with the name of that host. */
function classifyData(hosts: DeclaredGroup['hosts']): NonNullable<ProductAdvice['data']> {
  const folders = hosts.flatMap(({ services }) => services.flatMap(({ data }) => data ?? []));
  if (folders.length === 0) return 'none';
  return hosts.some(({ name }) => folders.some(({ replicaSet }) => replicaSet === name))
    ? 'unreplicated'
    : 'replicated';
}

/** The status of several groups, some of which may have failed to answer. */
export interface Answers {
  readonly groups: readonly GroupStatus[];
  /** Has the name and the reason for each group that could not be asked. */
  readonly failures: readonly string[];
}

/** Asks each group for its status. A failure of one does not affect the others. */
export async function statusOfEach(agents: readonly GroupAgent[]): Promise<Answers> {
  const answers = await Promise.all(
    agents.map((agent) =>
      askAgent(agent, { command: 'status' }).catch(
        (error: unknown) => `${agent.request.name}: ${(error as Error).message}`,
      ),
    ),
  );
  return {
    groups: answers.filter((each) => typeof each !== 'string'),
    failures: answers.filter((each) => typeof each === 'string'),
  };
}
