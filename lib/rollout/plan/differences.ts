/** Decides what a plan says about a group, and which steps it repeats. */
import { HOSTS_PATH } from '../../core/node/bundle';
import { describeNarrowedUsers } from '../../migrations/narrowed-users';
import { ALL_SCRIPTS } from '../agent/files/checksums';
import { Drift, locateDrift, mergeDrift, parseDrift } from '../agent/health/drift-lines';
import { describeKeptValue, listDifferences } from '../agent/health/drift-text';
import { describeGuardProblem } from '../agent/health/guard-problem';
import { Repairs } from '../agent/input';
import { DeclaredGroup } from '../agent/request';
import { PLAIN_CLIENTS_PROBLEM } from '../agent/service/plain-clients';
import { mergeByHost } from '../rules/host-texts';
import { decideIdentity } from '../rules/identity';
import { describeRejection, Recovery } from '../rules/identity-check';
import { HostFacts, ServiceFacts } from './facts';
import { CheckedChange } from './rejections';
import { PlanResult } from './result';

const MAX_LINES = 30;
/** The warning shares the last screen with the diff. */
const MAX_REJECTION_LINES = 9;
const EFFECTS = {
  none: '',
  reload: '; reverting it reloads the service',
  restart: '; reverting it restarts the service',
};

/** What a plan knows of a group apart from its hosts. */
export interface PlanContext {
  readonly group: Pick<
    DeclaredGroup,
    'name' | 'stack' | 'hosts' | 'driftCommand' | 'commandService' | 'joinsEachHost' | 'operator'
  >;
  /** Whether the code of the hosts has changed since the last deploy. The diff itself shows that change. */
  readonly isChanged: boolean;
  /** The commands that start the cluster empty and restore it. */
  readonly recovery: Recovery;
  /** Says how the backup folder differs between the machines. @default it does not */
  readonly folderProblem?: string | undefined;
}

interface Service extends ServiceFacts {
  readonly host: string;
}

export function decidePlan(
  hosts: readonly HostFacts[],
  context: PlanContext,
  changes: readonly CheckedChange[] = [],
): PlanResult {
  const services = hosts.flatMap(({ name: host, services: own }) => own.map((each) => ({ ...each, host })));
  const drift = mergeDrift(
    services.map(({ host, drift: lines = [] }) => parseDrift(lines, locateDrift(context.group, host))),
  );
  const poolSteps = hosts.some(({ isPoolUnfinished }) => isPoolUnfinished);
  const isUnfinished = hosts.some((host) => host.isUnfinished) || services.some((each) => each.isUnapplied);
  const data = describeData(hosts, services, context, false);
  const differences = [
    ...(isUnfinished || poolSteps ? ['the last roll-out has not finished'] : []),
    ...describeOutages(hosts, services, context),
    ...hosts.flatMap(({ name, guard }) => (guard === 'missing' ? describeGuardProblem(name, guard) : [])),
    ...describeFiles(hosts, services, context),
    // The check that follows a roll-out then fails the deploy.
    ...(context.folderProblem === undefined ? [] : [context.folderProblem]),
  ];
  const lost = changes.flatMap((change) => change.lost ?? []);
  const staying = drift.kept.filter(
    ({ subject, host }) =>
      !lost.some((each) => each.subject === subject && each.host === (host ?? each.host)),
  );
  // The hosts compare with the code of the last deploy.
  const kept = staying.map((value) =>
    describeKeptValue(
      value,
      context.isChanged
        ? `It is left as it is, unless this plan changes it, which could ${value.risk}.`
        : undefined,
    ),
  );
  const repairs: Repairs = {
    files: services.flatMap(({ host, declared, edited = [] }) =>
      edited.length > 0 ? `${host}/${declared.name}` : [],
    ),
    declarations: drift.revertible.length > 0,
  };
  // The machine of such a service may have lost Docker or the image.
  const isDown = services.some(({ state }) => state === 'missing' || state === 'stopped');
  const narrowed = describeNarrowedUsers(services.flatMap(({ earlierLocks = [] }) => earlierLocks));
  const others = [...narrowed, ...differences, ...kept, ...listDifferences({ ...drift, kept: [] })];
  return {
    rollOut: `${data.length + differences.length + drift.revertible.length > 0}`,
    prepare: `${poolSteps || isDown || hosts.some(({ guard }) => guard !== undefined)}`,
    poolSteps: `${poolSteps}`,
    differences: formatLines([...data, ...others]),
    differencesIfConfirmed: formatLines([...describeData(hosts, services, context, true), ...others]),
    rejections: formatLines(describeRejections(changes), MAX_REJECTION_LINES),
    refusals: formatLines(
      services.some((each) => each.cutsOffPlainClients) ? PLAIN_CLIENTS_PROBLEM.split(/(?<=\.) /) : [],
    ),
    unchecked: formatLines([
      ...describeUnchecked(hosts, services, context),
      ...mergeByHost(
        changes.flatMap(({ host, problem }) =>
          problem === undefined ? [] : { host, text: `the change was not checked: ${problem}` },
        ),
      ),
    ]),
    repairs: JSON.stringify(repairs),
  };
}

/** Returns the result for a group of which nothing is known. */
export function describeFailure(reason: string): PlanResult {
  return { ...describeDrift({}), unchecked: formatLines([reason]) };
}

/** Returns the result of a check that has compared only declarations. */
export function describeDrift(drift: Partial<Drift>, rejections: readonly string[] = []): PlanResult {
  const { revertible = [] } = drift;
  const repairs: Repairs = revertible.length > 0 ? { declarations: true } : {};
  // A rejection quotes the differences that it is about.
  const shown = revertible.filter(({ text }) => !rejections.some((reason) => reason.includes(text)));
  const differences = formatLines(listDifferences({ ...drift, revertible: shown }));
  return {
    rollOut: `${revertible.length > 0}`,
    prepare: 'false',
    poolSteps: 'false',
    differences,
    differencesIfConfirmed: differences,
    rejections: formatLines(rejections, MAX_REJECTION_LINES),
    refusals: '',
    unchecked: '',
    repairs: JSON.stringify(repairs),
  };
}

/** Whether a service runs the declared scripts, and so can compare the declarations of `group`. */
export function canCompare(group: PlanContext['group'], service: ServiceFacts): boolean {
  const { declared, state, differing = [] } = service;
  if (group.driftCommand === undefined || declared.name !== group.commandService) return false;
  return state === 'running' && !differing.includes(ALL_SCRIPTS);
}

/** Names the hosts of a reason only if others do not give it. */
function describeRejections(changes: readonly CheckedChange[]): readonly string[] {
  const ofServices = changes.flatMap(({ host, ofService = [] }) => ofService.map((text) => ({ host, text })));
  const isCommon = (reason: string): boolean =>
    changes.every(({ host }) => ofServices.some((each) => each.host === host && each.text === reason));
  return [
    ...changes.flatMap(({ ofGroup = [] }) => ofGroup),
    ...ofServices.flatMap(({ text }) => (isCommon(text) ? text : [])),
    ...mergeByHost(ofServices.filter(({ text }) => !isCommon(text))),
    ...changes
      .flatMap(({ lost = [] }) => lost)
      .map((value) => describeKeptValue(value, `A restart would revert it, which could ${value.risk}.`)),
  ];
}

function describeData(
  hosts: readonly HostFacts[],
  services: readonly Service[],
  { group, recovery, isChanged }: PlanContext,
  startsEmpty: boolean,
): readonly string[] {
  const unread = { folder: 'unknown', hasOlderFiles: false } as const;
  const stores = services.flatMap(({ host, declared, data = unread }) =>
    declared.data === undefined ? [] : { ...data, host, replicaSet: declared.data.replicaSet },
  );
  const unreachable = hosts.filter((host) => host.services.length === 0).map(({ name }) => name);
  const decision = decideIdentity(stores, { isNewInState: false, startsEmpty: false, unreachable });
  if (decision.kind === 'lost' && startsEmpty) {
    const what = decision.isWhole ? 'this cluster' : decision.replicaSets.join(', ');
    return [`all data of ${what} is gone. The deploy starts it empty, as you have confirmed`];
  }
  if (decision.kind === 'lost' || decision.kind === 'mixed')
    return [describeRejection(group.name, decision, recovery)];
  if (
    hosts.every(isMissing) &&
    group.hosts.some((host) => host.services.some(({ data }) => data !== undefined))
  ) {
    const effect = startsEmpty
      ? 'starts the cluster empty, as you have confirmed'
      : 'fails until you confirm an empty start';
    return [`no host is left. If their data disks are lost too, the deploy ${effect}`];
  }
  return services.flatMap(({ host, declared, data }) => {
    if (data === undefined) return [];
    if (data.problem !== undefined) return `${host}: ${data.problem}`;
    if (data.folder === 'unknown') return `${host}: the data disk is not mounted, or was replaced`;
    const mayBeNew = isChanged && data.record === undefined;
    if (data.stored !== undefined || mayBeNew) return [];
    return `${host}: service ${declared.name} has lost its data since the last deploy`;
  });
}

function describeOutages(
  hosts: readonly HostFacts[],
  services: readonly Service[],
  { isChanged }: PlanContext,
): readonly string[] {
  // What the code has just added is not missing. A new host changes the host names that the others have.
  const knowsAllHosts = services.filter(({ differing }) => differing?.includes(HOSTS_PATH) === false);
  const wasDeployed = (service?: string): boolean =>
    !isChanged || knowsAllHosts.some(({ declared }) => declared.name === (service ?? declared.name));
  return [
    ...hosts.flatMap(({ name, machine }) =>
      machine === 'stopped' || (machine === 'missing' && wasDeployed())
        ? `${name}: the machine is ${machine}`
        : [],
    ),
    ...services.flatMap(({ host, declared: { name }, state }) =>
      state === 'stopped' || (state === 'missing' && wasDeployed(name))
        ? `${host}: service ${name} is ${state}`
        : [],
    ),
  ];
}

function describeFiles(
  hosts: readonly HostFacts[],
  services: readonly Service[],
  { isChanged }: PlanContext,
): readonly string[] {
  const found = services.flatMap(({ host, declared, edited = [], differing = [] }) =>
    declared.files
      .filter(
        ({ path, deliveredTo }) => edited.includes(path) || (!isChanged && differing.includes(deliveredTo)),
      )
      .map(({ path, onChange }) => ({ host, text: `${path} differs from the code${EFFECTS[onChange]}` })),
  );
  const files = mergeByHost(found);
  if (isChanged) return files;
  const scripts = services.flatMap(({ host, differing = [] }) =>
    differing.includes(ALL_SCRIPTS) ? `${host}: scripts differ from the code` : [],
  );
  const ofMachines = hosts.flatMap(({ name, differing = [], services: own }) =>
    own.every(({ state }) => state === 'missing')
      ? []
      : differing.map((path) => `${name}: ${path} differs from the code; reverting it may restart services`),
  );
  return [...files, ...scripts, ...ofMachines];
}

function describeUnchecked(
  hosts: readonly HostFacts[],
  services: readonly Service[],
  { group }: PlanContext,
): readonly string[] {
  const servers = services.filter(({ declared }) => declared.name === group.commandService);
  const hasFailed = servers.some((each) => canCompare(group, each) && each.drift === undefined);
  const isUncompared = servers.every(({ drift }) => drift === undefined)
    ? hasFailed || (servers.length > 0 && servers.every(({ state }) => state !== 'running'))
    : hasFailed && group.joinsEachHost === true;
  return [
    ...mergeByHost(
      hosts.flatMap(({ name: host, unreachable: text }) => (text === undefined ? [] : { host, text })),
    ),
    ...services.flatMap(({ host, declared, state }) =>
      state === 'starting' ? `${host}: service ${declared.name} is still starting` : [],
    ),
    ...(isUncompared && group.driftCommand !== undefined
      ? ['the declarations were not compared, because a server did not answer']
      : []),
  ];
}

/** Whether nothing is left of a host from which its data could be read. */
function isMissing({ machine, services, unreachable }: HostFacts): boolean {
  if (unreachable !== undefined || machine === 'stopped') return false;
  return services.every(({ state, data }) => state === 'missing' && data?.stored === undefined);
}

/** Indents the lines, which keeps Terraform from wrapping them. Names on a server may have any character. */
function formatLines(texts: readonly string[], maxLines = MAX_LINES): string {
  const lines = [...new Set(texts)].flatMap((text) => text.split('\n'));
  const shown = lines.length > maxLines ? [...lines.slice(0, maxLines), 'and more'] : lines;
  return shown.map((line) => `  ${line.replace(/\p{Cc}/gu, '?')}`).join('\n');
}
