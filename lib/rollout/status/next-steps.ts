/** Chooses the commands that help a group, by the names of its causes. Reads no sentence. */
import { isSidecar } from '../../core/model/hosts/sidecar';
import { ProductCommands } from '../../core/model/product/operator';
import { GroupStatus, PUBLISHED_PORTS } from '../agent/health/group-status';
import { NextStep } from '../agent/health/remedy-steps';
import { HostStatus } from '../agent/health/host-status';
import { fillInStep } from '../agent/health/remedy-steps';
import { PlacedCause } from '../rules/control';
import { ACCESS_REMEDIES, COMMON_REMEDIES, EFFECTS, NETWORK_DURING_CHANGE } from './remedies';

/** What the advice needs to know of a product. */
export interface ProductAdvice extends Pick<ProductCommands, 'remedies'> {
  /** Whether `recover` lets a single survivor take writes. @default false */
  readonly continuesAlone?: boolean;
  /** Whether the hosts have data, and whether they copy it to each other. @default 'replicated' */
  readonly data?: 'none' | 'replicated' | 'unreplicated';
}

const RESTARTS: readonly string[] = ['unresponsive', 'needs-restart'];
const BESIDE_EXPIRY: readonly string[] = ['disk-full', 'host-unreachable', 'unreachable'];

/** Lists the steps for the faults of `group`. The most urgent comes last. */
export function chooseNextSteps(
  group: GroupStatus,
  stack: string,
  product: ProductAdvice = {},
): readonly NextStep[] {
  // The product's causes come first, and its remedies replace the common ones.
  const remedies = new Map(Object.entries({ ...product.remedies, ...COMMON_REMEDIES, ...product.remedies }));
  if (group.hosts.some(({ differing, unfinished }) => differing.length > 0 || unfinished === 'change'))
    remedies.set('network', NETWORK_DURING_CHANGE);
  const causes = [
    ...listHostCauses(group, product),
    ...listWriteCauses({ ...group, hosts: group.hosts.filter(({ isUnknown }) => !isUnknown) }),
    ...findSurvivor(group, product),
  ].map((cause) => (remedies.has(cause.name) ? cause : { ...cause, name: 'unknown' }));
  const ofAccess = group.hosts.flatMap(({ host, isUnknown, causes: own = [] }) =>
    isUnknown ? own.map((cause) => ({ host, ...cause })) : [],
  );
  // A host that cannot be asked may have the data that a recovery would give up.
  const safe = causes.filter(({ name }) => ofAccess.length === 0 || name !== 'needs-recovery');
  const shown = [...ofAccess, ...removeExplained(addExpiry(group, safe, product))];
  return [...Object.entries(ACCESS_REMEDIES), ...remedies].flatMap(([name, steps]) => {
    const own = shown.filter((cause) => cause.name === name);
    return steps.flatMap((step) =>
      fillInStep(step, own, stack, group.name).map((each) => ({ cause: name, ...each })),
    );
  });
}

function listHostCauses(group: GroupStatus, { data = 'replicated' }: ProductAdvice): readonly PlacedCause[] {
  const failing = group.hosts.filter(({ problem, isUnknown }) => problem !== undefined && !isUnknown);
  return failing.flatMap((status) => {
    const { host, causes = [{ name: nameByState(status, group) }] } = status;
    const mayRestart = data === 'none' || (data === 'replicated' && hasReplicaElsewhere(host, group.hosts));
    return causes.map((cause) =>
      RESTARTS.includes(cause.name) && !mayRestart ? { host, name: 'only-replica' } : { host, ...cause },
    );
  });
}

/** Names the cause of a service that reports none. */
function nameByState({ host, isStopped, configuration }: HostStatus, { name, hosts }: GroupStatus): string {
  if (name === PUBLISHED_PORTS) return 'missing';
  if (isStopped !== true) {
    if (configuration !== undefined) return 'unknown';
    const areOthersHealthy = hosts.every((each) => each.host === host || each.problem === undefined);
    return areOthersHealthy && hasReplicaElsewhere(host, hosts) ? 'host-unreachable' : 'unreachable';
  }
  const isExactlyThisHost = hosts.every((each) => (each.host === host) === (each.isStopped === true));
  return isExactlyThisHost && hasReplicaElsewhere(host, hosts) ? 'host-stopped' : 'stopped';
}

/** Whether each server of `host` also runs on another host, and has no fault of its own there. */
function hasReplicaElsewhere(host: string, all: readonly HostStatus[]): boolean {
  const isIntact = ({ problem, causes }: HostStatus): boolean =>
    problem === undefined || causes?.every(({ name }) => name === 'network') === true;
  return all
    .filter((own) => own.host === host && !isSidecar(own.service))
    .every(({ service }) =>
      all.some((other) => other.host !== host && other.service === service && isIntact(other)),
    );
}

function listWriteCauses(group: GroupStatus): readonly PlacedCause[] {
  const { outage, partialOutage, writeCauses = [], hosts } = group;
  const host = hosts[0]?.host ?? '';
  const specific = writeCauses
    .filter(({ name }) => name !== 'writes-rejected')
    .map((cause) => ({ host, ...cause }));
  if ((outage ?? partialOutage) === undefined || specific.length > 0) return specific;
  if (hosts.some(({ problem, service }) => problem !== undefined && !isSidecar(service))) return [];
  return [{ host, ...writeCauses[0], name: group.differences === undefined ? 'writes-rejected' : 'drift' }];
}

/** Finds the one running host of a cluster that is out of service. */
function findSurvivor(
  { outage, hosts }: GroupStatus,
  { continuesAlone }: ProductAdvice,
): readonly PlacedCause[] {
  const running = hosts.filter(
    ({ service, configuration }) => configuration !== undefined && !isSidecar(service),
  );
  const [host, ...others] = new Set(running.map((each) => each.host));
  if (continuesAlone !== true || outage === undefined || host === undefined || others.length > 0) return [];
  const isEmpty = running.some(({ causes = [] }) => causes.some(({ name }) => name === 'waiting'));
  return isEmpty || hosts.every((each) => each.host === host) ? [] : [{ host, name: 'survivor' }];
}

/** An expired certificate can look like most common faults, and restarts or a recovery then do harm. */
function addExpiry(
  { expiredCertificates, hosts }: GroupStatus,
  causes: readonly PlacedCause[],
  { remedies = {} }: ProductAdvice,
): readonly PlacedCause[] {
  if (expiredCertificates === undefined) return causes;
  const unrelated = causes.filter(
    ({ name }) => (name in remedies && !(name in COMMON_REMEDIES)) || BESIDE_EXPIRY.includes(name),
  );
  return [...unrelated, { name: 'certificate-expired', host: hosts[0]?.host ?? '' }];
}

function removeExplained(causes: readonly PlacedCause[]): readonly PlacedCause[] {
  const depth = Math.min(...causes.map(({ name }) => EFFECTS.indexOf(name)));
  // A stopped host may have the data that a recovery would give up.
  const canStart = causes.some(({ name }) => name === 'stopped' || name === 'host-stopped');
  return causes.filter(
    ({ name }) => EFFECTS.indexOf(name) === depth && !(canStart && name === 'needs-recovery'),
  );
}
