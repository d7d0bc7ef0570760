/** Answers the data source of a group. A plan must not fail or hang because of its hosts. */
import { withCommandPrefix } from '../../core/model/command-prefix';
import { findAccessProblem } from '../agent/access-problem';
import { AgentError } from '../agent/agent-error';
import { compareBackupFolders, findBackupFolder } from '../agent/backup/backup-folder';
import { recoveryOf } from '../agent/cluster-deploy';
import { AgentInput, LEAVES_DRIFT_VARIABLE } from '../agent/input';
import { DeclaredGroup, DeclaredHost } from '../agent/request';
import { Container } from '../agent/service/service-command';
import { canCompare, decidePlan, describeFailure } from './differences';
import { HOST_SECONDS, HostFacts } from './facts';
import { checkChange, CheckedChange, hasChecks } from './rejections';
import { PlanResult } from './result';

/** Allows for a login, and two hosts in a row. */
const GROUP_SECONDS = 60;

/** Asks a host with one command. @throws Error if it cannot be asked */
export type InspectHost<Host> = (host: Host, comparesDeclarations: boolean) => Promise<HostFacts>;

/** Finds the container of a running service, and the settings that a deploy would compare with it. */
export type FindContainer<Host extends DeclaredHost> = (
  host: Host,
  service: Host['services'][number],
) => Container | Promise<Container>;

/** Prints the result of `check`, or why there is none, and ends the process with success. */
export async function answerPlan(check: () => Promise<PlanResult>): Promise<void> {
  const found = await limitTime(GROUP_SECONDS, check).catch((error: unknown) =>
    describeFailure(describeError(error)),
  );
  const result: PlanResult = LEAVES_DRIFT_VARIABLE in process.env ? { ...found, rollOut: 'false' } : found;
  // A connection to a host that does not answer would keep the process alive.
  process.stdout.write(withCommandPrefix(JSON.stringify(result)), () => process.exit(0));
}

/**
 * Asks all hosts at once. One compares the declarations, unless each host has its own.
 * If the deploy has changes to deliver, the services then check those.
 */
export async function checkGroup<Host extends DeclaredHost>(
  group: DeclaredGroup<Host>,
  { isChanged = false }: AgentInput,
  inspect: InspectHost<Host>,
  findContainer: FindContainer<Host>,
): Promise<PlanResult> {
  const ask: InspectHost<Host> = (host, compares) =>
    limitTime(HOST_SECONDS, () => inspect(host, compares)).catch((error: unknown) => ({
      name: host.name,
      services: [],
      unreachable: describeError(error),
    }));
  const first = group.hosts.find(({ services }) =>
    services.some(({ name }) => name === group.commandService),
  );
  const compares = (host: Host): boolean => host === first || group.joinsEachHost === true;
  const facts = await Promise.all(group.hosts.map((host) => ask(host, compares(host))));
  if (facts.every(({ services }) => services.every(({ drift }) => drift === undefined))) {
    const second = group.hosts.find(
      (host, index) => !compares(host) && facts[index]?.services.some((each) => canCompare(group, each)),
    );
    if (second !== undefined) facts[group.hosts.indexOf(second)] = await ask(second, true);
  }
  const [changes, folderProblem] = await Promise.all([
    isChanged || facts.some(isBehind) ? checkChanges(group, facts, findContainer) : [],
    findFolderProblem(group, facts, findContainer),
  ]);
  return decidePlan(facts, { group, isChanged, recovery: recoveryOf(group), folderProblem }, changes);
}

/** Compares the backup folders of the running sidecars that have their declared settings. */
function findFolderProblem<Host extends DeclaredHost>(
  group: DeclaredGroup<Host>,
  facts: readonly HostFacts[],
  findContainer: FindContainer<Host>,
): Promise<string | undefined> {
  const sidecars = group.hosts.flatMap((host, index) =>
    host.services.flatMap((service) => {
      const found = facts[index]?.services.find(({ declared }) => declared.name === service.name);
      const isCurrent = found?.state === 'running' && (found.differing ?? []).length === 0;
      return isCurrent && findBackupFolder(service) !== undefined ? { host, service } : [];
    }),
  );
  return limitTime(HOST_SECONDS, async () => {
    const placed = sidecars.map(async ({ host, service }) => ({
      host: host.name,
      service: await findContainer(host, service),
    }));
    return compareBackupFolders(group, await Promise.all(placed));
  }).catch(() => undefined);
}

/** Whether a host is missing a change, e.g. one that the last deploy has rejected. */
function isBehind({ isUnfinished = false, services }: HostFacts): boolean {
  return isUnfinished || services.some(({ differing = [] }) => differing.length > 0);
}

function checkChanges<Host extends DeclaredHost>(
  group: DeclaredGroup<Host>,
  facts: readonly HostFacts[],
  findContainer: FindContainer<Host>,
): Promise<readonly CheckedChange[]> {
  const able = group.hosts.flatMap((host, index) =>
    host.services.flatMap((service) => {
      const found = facts[index]?.services.find(({ declared }) => declared.name === service.name);
      const { state, differing = [], drift } = found ?? {};
      return state === 'running' ? { host, service, differing, drift } : [];
    }),
  );
  const servers = able.filter(({ service }) => group.checkCommand && service.name === group.commandService);
  const coordinator = servers.find(({ drift }) => drift !== undefined) ?? servers[0];
  const checked = able.filter((each) => each === coordinator || hasChecks(each.service));
  return Promise.all(
    checked.map((each) => {
      const change = { host: each.host.name, differing: each.differing, checksGroup: each === coordinator };
      return limitTime(HOST_SECONDS, async () =>
        checkChange(group, await findContainer(each.host, each.service), change),
      ).catch((error: unknown) => ({ host: change.host, problem: describeError(error) }));
    }),
  );
}

async function limitTime<Value>(seconds: number, work: () => Promise<Value>): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(reject, seconds * 1000, new AgentError(`no answer within ${seconds} s`));
  });
  try {
    return await Promise.race([work(), timeout]);
  } finally {
    clearTimeout(timer);
  }
}

function describeError(error: unknown): string {
  return findAccessProblem(error)?.reason ?? (error instanceof Error ? error.message : String(error));
}
