import { isSidecar } from '../../../core/model/hosts/sidecar';
import { omitUndefined } from '../../../core/model/options/options';
import { Cause } from '../../../core/model/product/remedy';
import { CommandResult, lastLine } from '../../agent/engine/engine';
import { NOT_SERVING, parseCauses } from '../../agent/health/causes';
import { Difference, weakensCluster } from '../../agent/health/drift-lines';
import { ClusterState, GroupStatus } from '../../agent/health/group-status';
import { HostStatus } from '../../agent/health/host-status';

/** One host's answer to `ProductCommands.takesWrites`. */
export interface WriteAnswer extends CommandResult {
  readonly host: string;
}

/** Which writes fail, and why. Has no member while all writes succeed. */
export interface WriteFailures extends Pick<GroupStatus, 'outage' | 'partialOutage' | 'writeCauses'> {
  /** Set if no host that has answered takes writes, but one that cannot be asked may. */
  readonly isUndecided?: true;
}

const NO_HOST = { outage: 'no host is healthy' };

/** Decides the state of a cluster, as the alerts of monitoring do. */
export function decideState(
  statuses: readonly HostStatus[],
  writes: WriteFailures,
  differences: readonly Difference[] = [],
): ClusterState {
  if (writes.outage !== undefined) return 'out of service';
  if (writes.isUndecided) return 'unknown';
  const known = statuses.filter(({ isUnknown }) => !isUnknown);
  const isWeakened = known.some(
    ({ problem, mayStop, unfinished }) =>
      problem !== undefined || mayStop === false || unfinished === 'restart',
  );
  if (isWeakened || differences.some(weakensCluster) || writes.partialOutage !== undefined) return 'degraded';
  return known.length < statuses.length ? 'unknown' : 'healthy';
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
  const { outage, ...others } = judgeAnswers(servers, answers);
  if (outage === undefined || !servers.some(({ isUnknown }) => isUnknown))
    return omitUndefined({ outage, ...others });
  const rejecting = (answers ?? []).filter((answer) => listCauses(answer).length > 0).map(({ host }) => host);
  const partialOutage = `clients of ${rejecting.join(', ')} cannot write: ${outage}`;
  return { ...others, ...(rejecting.length > 0 && { partialOutage }), isUndecided: true };
}

function judgeAnswers(
  servers: readonly HostStatus[],
  answers: readonly WriteAnswer[] | undefined,
): WriteFailures {
  const healthy = servers.filter(({ problem }) => problem === undefined);
  if (answers === undefined) return healthy.length > 0 ? {} : NO_HOST;
  const causes = new Map(answers.flatMap(listCauses).map((cause) => [JSON.stringify(cause), cause]));
  const writeCauses = causes.size === 0 ? undefined : [...causes.values()];
  if (answers.some(({ code }) => code === 0))
    return omitUndefined({ partialOutage: findPartialOutage(servers, answers), writeCauses });
  const explained = answers.filter(({ stderr }) => parseCauses(stderr).length > 0);
  // The check may have crashed, since it needs scripts that the hosts get only with the next deploy.
  const isOutdated = servers.some(({ differing }) => differing.length > 0);
  if (explained.length === 0 && isOutdated && healthy.length === servers.length) return {};
  const informed = explained.find(({ stderr }) => parseCauses(stderr)[0]?.name !== NOT_SERVING);
  const best = informed ?? explained[0] ?? answers[0];
  return best === undefined ? NO_HOST : omitUndefined({ outage: lastLine(best.stderr), writeCauses });
}

function findPartialOutage(
  servers: readonly HostStatus[],
  answers: readonly WriteAnswer[],
): string | undefined {
  const partial = answers.find(({ code, stdout }) => code === 0 && stdout.trim() !== '');
  if (partial !== undefined) return lastLine(partial.stdout);
  const rejecting = answers
    .filter((answer) => answer.code !== 0 && listCauses(answer).length > 0)
    .map(({ host }) => host)
    .filter((name) => servers.every(({ host, problem }) => host !== name || problem === undefined));
  return rejecting.length === 0 ? undefined : `clients of ${rejecting.join(', ')} cannot write`;
}

function listCauses({ host, stderr }: WriteAnswer): readonly Cause[] {
  return parseCauses(stderr).flatMap((cause) => (cause.name === NOT_SERVING ? [] : { host, ...cause }));
}
