/**
 * Compares a running group with its declarations, and reverts drift. Needs no state, and delivers no files.
 */
import { isSidecar } from '../../../core/model/hosts/sidecar';
import { RollOutError, RollOutIo } from '../../rules/control';
import { runWithErrorLabel } from '../../rules/targets';
import { ContainerHost } from '../group-control';
import { limitToUsers, readOnlyUsers } from '../only-users';
import { DeclaredGroup } from '../request';
import { ContainerService, WORK_SECONDS } from '../service/container-service';
import { requireOutput } from '../service/service-command';
import { Drift, DriftSource, locateDrift, mergeDrift, parseDrift } from './drift-lines';
import { toDriftStatus } from './drift-status';
import { describeChanges, listDifferences } from './drift-text';
import { GroupStatus } from './group-status';
import { explainUnknownHosts, HostStatus, ServiceReport } from './host-status';
import { judgeRepair, listRepairable } from './repair-result';

/** A comparison reads every declared object. */
export const DRIFT_SECONDS = 600;
/** An unhealthy server may never answer. */
const UNHEALTHY_SECONDS = 20;

/** Holds the hosts of a group that take commands, and the status of all its hosts. */
export interface SeenHosts {
  readonly reached: readonly ContainerHost[];
  readonly statuses: readonly HostStatus[];
  /** A service that has answered the question `drift` is not asked again. @default none */
  readonly reports?: readonly ServiceReport[];
}

/** A service in which a group-wide command runs. */
interface Coordinator {
  readonly source: DriftSource;
  readonly isHealthy: boolean;
  readonly service: Pick<ContainerService, 'requireWithOtherStacks'>;
}

/** Adds the drift to the status of the hosts. If no host can be queried, their own status says why. */
export async function groupStatus(group: DeclaredGroup, seen: SeenHosts): Promise<GroupStatus> {
  const uncheckedHosts = listUncheckedHosts(group, seen);
  const status = {
    name: group.name,
    hosts: seen.statuses,
    ...(uncheckedHosts.length > 0 && { uncheckedHosts }),
  };
  try {
    return { ...status, ...toDriftStatus(await compare(group, seen)) };
  } catch (error) {
    if (!(error instanceof RollOutError)) throw error;
    return { ...status, uncompared: error.message };
  }
}

/** Lists the hosts with other files than the code, unless another host compares the whole group. */
function listUncheckedHosts(group: DeclaredGroup, seen: SeenHosts): readonly string[] {
  if (group.driftCommand === undefined) return [];
  if (group.joinsEachHost !== true && coordinatorsOf(group, seen).length > 0) return [];
  return seen.statuses
    .filter(({ service, differing }) => service === group.commandService && differing.length > 0)
    .map(({ host }) => host);
}

/**
 * Reverts the servers to their declarations, and prints each change. Leaves the kept values and the
 * locked users. If `readOnlyUsers` names users, restores only those.
 * @param printsKept false if the kept values and the locked users have just been printed
 * @throws RollOutError if a host is unreachable or needs a deploy, or if other differences remain afterwards
 */
export function repair(
  group: DeclaredGroup,
  seen: SeenHosts,
  io: RollOutIo,
  printsKept = true,
): Promise<void> {
  return runWithErrorLabel(group.name, async () => {
    const command = group.repairCommand ?? group.joinedCommand;
    if (group.driftCommand === undefined || command === undefined) return;
    assertDeployed(seen.statuses.filter(({ service }) => !isSidecar(service)));
    const print = (text: string): void => {
      for (const line of text.split('\n')) io.print(`${group.name}: ${line}`);
    };
    const before = await compare(group, seen);
    if (before.coordinators.length === 0) return;
    const differs = listRepairable(before).length > 0;
    for (const { service, source } of differs ? before.coordinators : []) {
      const output = await service.requireWithOtherStacks(
        limitToUsers(command),
        group.limitSeconds?.joined ?? WORK_SECONDS,
      );
      describeChanges(output, source).forEach(print);
    }
    const after = differs ? await compare(group, seen) : before;
    const left = listDifferences({ kept: after.kept, locked: after.locked });
    if (printsKept && readOnlyUsers() === undefined) for (const text of left) print(`Warning: ${text}`);
    const { isRepaired, text } = judgeRepair(after, differs);
    if (!isRepaired) throw new RollOutError(text);
    print(text);
  });
}

/** Rejects hosts with other files, whose declarations may be older or newer than those of the code. */
function assertDeployed(statuses: readonly HostStatus[]): void {
  const [unknown] = explainUnknownHosts(statuses);
  if (unknown !== undefined) throw new RollOutError(unknown);
  const away = statuses.find(({ configuration }) => configuration === undefined);
  if (away !== undefined) throw new RollOutError(`${away.host} is unreachable. Start it or deploy first.`);
  const other = statuses.find(({ differing }) => differing.length > 0);
  if (other !== undefined)
    throw new RollOutError(`${other.host} has files that differ from the code. Deploy first.`);
}

/**
 * Returns the drift, and the services that have answered.
 * @throws RollOutError if a healthy one fails. The status of an unhealthy one says why it does
 */
async function compare(
  group: DeclaredGroup,
  seen: SeenHosts,
): Promise<Drift & { readonly coordinators: readonly Coordinator[] }> {
  const { driftCommand } = group;
  if (driftCommand === undefined) return { ...mergeDrift([]), coordinators: [] };
  const parts = new Map<Coordinator, Drift>();
  for (const coordinator of coordinatorsOf(group, seen)) {
    const { service, source, isHealthy } = coordinator;
    const answer = seen.reports?.find((report) => report.service === service)?.answers['drift'];
    try {
      const output =
        answer === undefined
          ? await service.requireWithOtherStacks(
              isHealthy ? driftCommand : ['timeout', String(UNHEALTHY_SECONDS), ...driftCommand],
              DRIFT_SECONDS,
            )
          : requireOutput(answer);
      parts.set(coordinator, parseDrift(output.split('\n'), source));
    } catch (error) {
      if (isHealthy || !(error instanceof RollOutError)) throw error;
    }
  }
  return { ...mergeDrift([...parts.values()]), coordinators: [...parts.keys()] };
}

/**
 * Chooses among the services that have the declared files and scripts, the healthy ones first. A server that
 * reports a cause of its own product, such as an alarm, is running and may answer too.
 */
function coordinatorsOf(group: DeclaredGroup, { reached, statuses }: SeenHosts): readonly Coordinator[] {
  const { joinsEachHost = false, operator } = group;
  const ownCauses = ['disk-full', ...Object.keys(operator?.remedies ?? {})];
  const able = statuses
    .filter(({ service }) => service === group.commandService)
    .filter(
      ({ problem, causes = [] }) =>
        problem === undefined || causes.some(({ name }) => ownCauses.includes(name)),
    )
    .filter(({ configuration, differing }) => configuration !== undefined && differing.length === 0)
    .flatMap(({ host, problem }) =>
      (reached.find(({ name }) => name === host)?.services ?? [])
        .filter(({ name }) => name === group.commandService)
        .map((service) => ({
          service,
          source: locateDrift(group, host),
          isHealthy: problem === undefined,
        })),
    );
  return joinsEachHost ? able : [...able.filter(({ isHealthy }) => isHealthy), ...able].slice(0, 1);
}
