/** Finds the queues or topics that are unavailable while one host is stopped. */
import { abbreviate } from '../../core/model/abbreviated-list';
import { SingleReplicas } from '../../core/model/operator';
import { ContainerService } from './container-service';
import { AgentError } from './engine';

const LIMIT_SECONDS = 30;
const MAX_NAMES = 5;

/** The output of `SingleReplicas.command`. */
type NamesByHost = Readonly<Record<string, { readonly count: number; readonly names: readonly string[] }>>;

/**
 * Returns a warning for each of `hosts` that has the only replica of something, and then the advice.
 * Asks `services` in turn until one answers, and returns nothing if none does.
 */
export async function findSingleReplicas(
  { command, what, advice }: SingleReplicas,
  services: readonly Pick<ContainerService, 'requireAnswer'>[],
  hosts: readonly string[],
): Promise<readonly string[]> {
  for (const service of services) {
    try {
      const found = JSON.parse(await service.requireAnswer(command, LIMIT_SECONDS)) as NamesByHost;
      const lines = hosts.flatMap((host) => {
        const { count = 0, names = [] } = found[host] ?? {};
        return count === 0
          ? []
          : `While ${host} is stopped, these ${what} are unavailable: ${list(names, count)}.`;
      });
      return lines.length === 0 ? [] : [...lines, advice];
    } catch (error) {
      if (!(error instanceof AgentError || error instanceof SyntaxError)) throw error;
    }
  }
  return [];
}

/** Lists the first names. Clients choose them, so they may contain control characters. */
function list(names: readonly string[], count: number): string {
  return abbreviate(names, MAX_NAMES, count).replace(/\p{Cc}/gu, '?');
}
