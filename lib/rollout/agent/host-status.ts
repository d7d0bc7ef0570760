import { isSidecar } from '../../core/model/sidecar';
import { ServiceStatus } from './service-status';
import { AgentError } from './engine';
import { ContainerHost } from './group-control';

/** The status of one service of a host. */
export interface HostStatus extends ServiceStatus {
  readonly host: string;
  readonly service: string;
  /** Set when the service has exited, or keeps crashing, on a reachable host. */
  readonly isStopped?: true;
}

/**
 * Returns the status of all services of `hosts` in order, even if some do not answer.
 * @param gone names of hosts of the same group that cannot be asked
 */
export async function hostStatuses(
  hosts: readonly ContainerHost[],
  gone: readonly string[] = [],
): Promise<readonly HostStatus[]> {
  const services = hosts.flatMap((host) => host.services.map((service) => ({ host: host.name, service })));
  const asked = await Promise.all(
    services.map(({ service }) =>
      service.whyDown().then(
        (reason) => ({ down: reason !== undefined, silent: undefined }),
        // A service that did not answer is not asked again.
        (error: unknown) => ({ down: true, silent: silentStatus(error) }),
      ),
    ),
  );
  const down = [
    ...gone,
    ...services.flatMap(({ host, service }, index) =>
      asked[index]?.down === true && !isSidecar(service.name) ? [host] : [],
    ),
  ];
  return Promise.all(
    services.map(async ({ host, service }, index) => ({
      host,
      service: service.name,
      ...(asked[index]?.down === true && asked[index].silent === undefined ? { isStopped: true } : {}),
      ...(asked[index]?.silent ??
        (await service.status(down.filter((other) => other !== host)).catch(silentStatus))),
    })),
  );
}

/** Returns the status of a service that does not answer. @throws any other error */
function silentStatus(error: unknown): ServiceStatus {
  if (error instanceof AgentError) return { problem: error.message, differing: [] };
  throw error;
}
