import { isSidecar } from '../../core/model/sidecar';
import { parseCauses } from '../agent/causes';
import { ClusterState, GroupStatus } from '../agent/drift';
import { CommandResult, lastLine } from '../agent/engine';
import { HostStatus } from '../agent/host-status';

/** One host's answer to `ProductCommands.takesWrites`. */
export interface WriteAnswer extends CommandResult {
  readonly host: string;
}

/** Which writes fail, and why. Has no member while all writes succeed. */
export type WriteFailures = Pick<GroupStatus, 'outage' | 'partialOutage' | 'outageCauses'>;

const NO_HOST = { outage: 'no host is healthy' };

/** Decides the state of a cluster, as the alerts of monitoring do. */
export function decideState(statuses: readonly HostStatus[], writes: WriteFailures): ClusterState {
  if (writes.outage !== undefined) return 'out of service';
  const isWeakened = statuses.some(({ problem, mayStop }) => problem !== undefined || mayStop === false);
  return isWeakened || writes.partialOutage !== undefined ? 'degraded' : 'healthy';
}

/**
 * Decides whether clients can write. They can if any host says so.
 * @param answers of the running hosts, or undefined for a product without a write check
 */
export function judgeWrites(
  statuses: readonly HostStatus[],
  answers: readonly WriteAnswer[] | undefined,
): WriteFailures {
  const servers = statuses.filter(({ service }) => !isSidecar(service));
  const healthy = servers.filter(({ problem }) => problem === undefined);
  if (answers === undefined) return healthy.length > 0 ? {} : NO_HOST;
  const accepting = answers.filter(({ code }) => code === 0);
  if (accepting.length > 0) {
    const partial = accepting.find(({ stdout }) => stdout.trim() !== '');
    return partial === undefined ? {} : { partialOutage: lastLine(partial.stdout), ...listCauses([partial]) };
  }
  const explained = answers.filter(({ stderr }) => parseCauses(stderr).length > 0);
  // The check may have crashed, since it needs scripts that the hosts get only with the next deploy.
  const isOutdated = servers.some(({ differing }) => differing.length > 0);
  if (explained.length === 0 && isOutdated && healthy.length === servers.length) return {};
  // A host that serves no clients itself knows least about the others.
  const informed = explained.find(({ stderr }) => parseCauses(stderr)[0]?.name !== 'not-serving');
  const best = informed ?? explained[0] ?? answers[0];
  return best === undefined ? NO_HOST : { outage: lastLine(best.stderr), ...listCauses(explained) };
}

function listCauses(answers: readonly WriteAnswer[]): WriteFailures {
  const causes = answers.flatMap(({ host, stderr }) =>
    parseCauses(stderr).map((each) => ({ host, ...each })),
  );
  const distinct = new Map(causes.map((cause) => [JSON.stringify(cause), cause]));
  return distinct.size === 0 ? {} : { outageCauses: [...distinct.values()] };
}
