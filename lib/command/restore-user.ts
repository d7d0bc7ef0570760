/** Runs `repair --user`. */
import { DriftStatus } from '../rollout/agent/health/drift-status';
import { ONLY_USERS_VARIABLE } from '../rollout/agent/only-users';
import { assertDeployedInCurrentFormat } from '../rollout/stack/earlier-format';
import { AgentCall, groupAgents, runAgent } from '../rollout/stack/stack-agents';
import { statusOfEach } from '../rollout/status/stack-status';
import { compareDeclarations, prepareDeclarations } from './project/declarations';
import { Stack } from './project/project';
import { UsageError } from './usage';

interface ComparedCluster extends DriftStatus {
  readonly name: string;
  readonly agent?: AgentCall | undefined;
  readonly uncompared?: string;
}

/**
 * Gives a locked-out user its declared password and permissions, and reverts nothing else.
 * @returns the exit code of the agent
 * @throws Error unless exactly one cluster reports that user
 */
export async function restoreUser(stack: Stack, user: string, cluster?: string): Promise<number> {
  // Hosts of an earlier format report no locked-out user.
  await assertDeployedInCurrentFormat(stack.directory);
  const compared = await compareClusters(stack, (name) => name === (cluster ?? name));
  if (compared.length === 0 && cluster !== undefined)
    throw new UsageError(`Stack ${stack.name} declares no users on a cluster with the name ${cluster}.`);
  const locking = compared.filter(({ lockedUsers = [] }) => lockedUsers.some((each) => each.user === user));
  if (locking.length > 1)
    throw new UsageError(
      `Several clusters have locked out ${user}. Add ${locking.map(({ name }) => `--cluster ${name}`).join(' or ')}.`,
    );
  const agent = locking[0]?.agent;
  if (agent === undefined)
    throw new Error(
      [
        `Nothing was changed, because no cluster reports ${user} as a locked-out user.`,
        ...compared.flatMap(({ name, uncompared }) =>
          uncompared === undefined ? [] : `${name} cannot be compared with the code: ${uncompared}`,
        ),
        `To see what differs: npx cdktf-brokers status ${stack.name}`,
      ].join('\n'),
    );
  return runAgent(
    { ...agent, values: { ...agent.values, [ONLY_USERS_VARIABLE]: user } },
    { command: 'repair' },
  );
}

async function compareClusters(
  stack: Stack,
  isWanted: (name: string) => boolean,
): Promise<readonly ComparedCluster[]> {
  const agents = groupAgents(stack.directory).filter(
    ({ request }) => request.driftCommand !== undefined && isWanted(request.name),
  );
  const groups = agents.map(async (agent): Promise<ComparedCluster> => {
    const { groups: statuses, failures } = await statusOfEach([agent]);
    return { ...(statuses[0] ?? { name: agent.request.name, uncompared: failures.join() }), agent };
  });
  const declarations = (await prepareDeclarations(stack))
    .filter(({ name }) => isWanted(name))
    .map(async (prepared) => ({ ...(await compareDeclarations(prepared)), agent: prepared.agent }));
  return Promise.all([...groups, ...declarations]);
}
