import { isSidecar } from '../../core/model/sidecar';
import { ContainerService } from '../agent/container-service';
import { ClusterState } from '../agent/drift';
import { AgentError, lastLine } from '../agent/engine';
import { HostStatus } from '../agent/host-status';
import { ReachedGroup } from './reached-group';

const ASK_SECONDS = 30;

/** Decides the state of a cluster, as the alerts of monitoring do. */
export function stateOf(statuses: readonly HostStatus[], outage: string | undefined): ClusterState {
  if (outage !== undefined) return 'out of service';
  return statuses.some(({ problem, mayStop }) => problem !== undefined || mayStop === false)
    ? 'degraded'
    : 'healthy';
}

/** Says why clients cannot publish or write. Resolves to undefined if they can on any host. */
export async function outageOf(
  group: ReachedGroup,
  statuses: readonly HostStatus[],
): Promise<string | undefined> {
  const { operator, commandService } = group.declared;
  const servers = statuses.filter(({ service }) => !isSidecar(service));
  const healthy = servers.filter(({ problem }) => problem === undefined);
  const command = operator?.takesWrites;
  if (command === undefined) return healthy.length > 0 ? undefined : 'no host is healthy';
  // The command may need scripts that the hosts get only with the next deploy.
  if (healthy.length === servers.length && servers.some(({ differing }) => differing.length > 0))
    return undefined;
  const running = servers.filter(
    ({ service, configuration }) => service === commandService && configuration !== undefined,
  );
  const coordinators = group.services.filter(({ host, service }) =>
    running.some((each) => each.host === host && each.service === service.name),
  );
  const ask = async ({ engine, container }: ContainerService): Promise<string | undefined> => {
    try {
      const { code, stderr } = await engine.exec(container, command, { limitSeconds: ASK_SECONDS });
      return code === 0 ? undefined : lastLine(stderr);
    } catch (error) {
      if (error instanceof AgentError) return error.message;
      throw error;
    }
  };
  const [first, ...others] = coordinators.map(({ service }) => service);
  if (first === undefined) return 'no host is healthy';
  const reason = await ask(first);
  if (reason === undefined) return undefined;
  const reasons = await Promise.all(others.map(ask));
  return reasons.includes(undefined) ? undefined : reason;
}
