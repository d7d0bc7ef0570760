import { randomUUID } from 'node:crypto';
import { mainServiceOf } from '../../../core/model/hosts/host';
import { Command, SCRIPTS_DIRECTORY } from '../../../core/model/hosts/service';
import { isAdded } from '../../../core/model/hosts/sidecar';
import { describeAmounts } from '../../rules/amounts';
import { IPlannedStops } from '../../rules/control';
import { withProgress } from '../../rules/progress';
import { disrupt, runCancellable } from '../../rules/safe-point';
import { AgentError } from '../agent-error';
import { CommandResult, Engine, lastLine, TIMED_OUT } from '../engine/engine';
import { UNAPPLIED_LIST_PATH } from '../files/checksums';
import { IO } from '../process/console';
import { onShutdown } from '../process/shutdown';
import { DeclaredGroup } from '../request';
import { WORK_SECONDS } from './container-service';
import { execScript } from './own-scripts';
import { describeProgress } from './replica-progress';
import { awaitRunningLeave, markAsLeave } from './running-leave';
import { measureProgress } from './server-progress';
import { Container } from './service-command';

/** Exit code of `leaveCommand` for a host that stays as it was. */
const STAYS = 3;
const TERMINABLE = `${SCRIPTS_DIRECTORY}/terminable`;

type OnCancel = DeclaredGroup['leaveOnCancel'];

/** A host, reached by the container of the service that runs the commands of its group. */
export interface Member {
  readonly host: string;
  readonly container: string;
  /** The engine that has the container. */
  readonly engine: Engine;
  /** Whether its host is unreachable, e.g. a machine that never booted. @default false */
  readonly isUnreachable?: boolean;
}

/**
 * Removes the `leaving` hosts from a group while they still run, the last one first. Also prepares the group
 * for losing services of remaining hosts. An interrupted run leaves a marker file on each host that it
 * touched. If such a host is declared again, the next roll-out restarts it, but see `leaveOnCancel`.
 * @param services the services to remove from remaining hosts, each as `HOST/SERVICE`
 * @param stops is notified of each host that is about to lose services
 * @throws AgentError when something cannot be removed without loss
 */
export async function takeOut(
  group: DeclaredGroup,
  members: readonly Member[],
  leaving: readonly Member[],
  services: readonly string[] = [],
  stops?: IPlannedStops,
): Promise<void> {
  const { name, leaveCommand, prepareLeaveCommand } = group;
  if (services.length > 0) console.log(`${name}: removing ${services.join(', ')}`);
  const silence = (some: readonly Member[]): Promise<void> | undefined =>
    stops?.leaveStopped(
      some.map(({ host }) => host),
      'removed',
    );
  await stops?.leaveStopped([...new Set(services.map((each) => each.replace(/\/.*/, '')))], 'restart');
  // The software of a main service knows nothing of the services beside it.
  const withMain = group.hosts.filter((host) => mainServiceOf(host) !== undefined).map((host) => host.name);
  const ending = services.filter(
    (service) => !isAdded(service) && !withMain.some((host) => service.startsWith(`${host}/`)),
  );
  if (leaveCommand === undefined || leaving.length + ending.length === 0) return silence(leaving);
  const coordinator = await coordinatorOf(group, members);
  if (coordinator === undefined) return silence(leaving);
  const reached = members.filter(({ isUnreachable = false }) => !isUnreachable);
  await awaitRunningLeave(group, reached, IO);
  const move = (from: string, command: Command, onCancel: OnCancel): Promise<CommandResult> =>
    withProgress(
      IO,
      `${name}: still moving replicas off ${from}`,
      () => runLeave(group, coordinator, command, onCancel),
      async () => (await describeProgress(group, coordinator)) || describeStaying(group, members),
    );
  const ask = (...words: readonly string[]): Promise<CommandResult> =>
    move(words[0] ?? ending.join(', '), [...leaveCommand, ...words, ...ending], group.leaveOnCancel);
  const remove = async (member: Member): Promise<void> => {
    const { host } = member;
    console.log(`${name}: ${host} leaves`);
    const others = leaving.map((other) => other.host).filter((other) => other !== host);
    const cancelRestart = await recordRestart(group, member);
    await stops?.begin(host);
    const answer = await ask(host, ...others.reverse());
    await (answer.code === 0 ? silence([member]) : stops?.end(host));
    if (answer.code === STAYS) await cancelRestart();
    if (answer.code !== 0) throw new AgentError(`${host} cannot leave ${name}: ${lastLine(answer.stderr)}`);
    console.log(answer.stdout.trim());
  };
  if (prepareLeaveCommand !== undefined && leaving.length > 0) {
    const hosts = leaving.map(({ host }) => host).reverse();
    const answer = await runCancellable(() =>
      move(hosts.join(', '), [...prepareLeaveCommand, ...hosts], 'terminate'),
    );
    if (answer.code === STAYS)
      throw new AgentError(`${hosts[0]} cannot leave ${name}: ${lastLine(answer.stderr)}`);
  }
  const guard = group.leaveOnCancel === undefined ? disrupt : runCancellable;
  for (const member of leaving.toReversed()) await guard(() => remove(member));
  if (leaving.length > 0) return;
  const { code, stdout, stderr } = await guard(() => ask());
  if (code !== 0) throw new AgentError(`${name} cannot remove ${ending.join(', ')}: ${lastLine(stderr)}`);
  if (stdout.trim() !== '') console.log(stdout.trim());
}

async function runLeave(
  group: DeclaredGroup,
  coordinator: Container,
  command: Command,
  onCancel: OnCancel,
): Promise<CommandResult> {
  const options = { limitSeconds: group.limitSeconds?.leave ?? WORK_SECONDS };
  if (onCancel === undefined) return execScript(coordinator, markAsLeave(command), options);
  if (onCancel === 'continue') return execScript(coordinator, command, options);
  const id = randomUUID();
  const terminate = (): Promise<CommandResult> => execScript(coordinator, [TERMINABLE, 'terminate', id]);
  const result = await execScript(coordinator, [TERMINABLE, 'run', id, ...command], options).finally(
    onShutdown(terminate),
  );
  if (result.code === TIMED_OUT) await terminate();
  return result;
}

/**
 * Records that a leaving member needs a restart. Skips a stopped container, which is replaced anyway.
 * @returns a function that removes that record
 */
async function recordRestart(group: DeclaredGroup, member: Member): Promise<() => Promise<void>> {
  if (group.leaveOnCancel === 'continue' || !(await takesCommands(group, member)))
    return () => Promise.resolve();
  const { host, container, engine } = member;
  const edit = async (script: string): Promise<void> => {
    const { code, stderr } = await engine.exec(container, ['sh', '-c', script]);
    if (code !== 0) throw new AgentError(`${host}: cannot record its pending restart: ${lastLine(stderr)}`);
  };
  await edit(`mkdir -p /run/brokers && echo 'restart ${group.commandService}' >>${UNAPPLIED_LIST_PATH}`);
  return () =>
    edit(
      `sed -i '$d' ${UNAPPLIED_LIST_PATH} && { test -s ${UNAPPLIED_LIST_PATH} || rm ${UNAPPLIED_LIST_PATH}; }`,
    );
}

/** Says how far the remaining members are with taking over the data. */
async function describeStaying(group: DeclaredGroup, members: readonly Member[]): Promise<string> {
  const servers = members.flatMap(({ host, engine, container, isUnreachable = false }) => {
    const { services = [] } = group.hosts.find(({ name }) => name === host) ?? {};
    const declared = services.find(({ name }) => name === group.commandService);
    if (declared === undefined || isUnreachable) return [];
    return { label: host, service: { engine, container, declared } };
  });
  return describeAmounts(await measureProgress(servers));
}

/** Picks the first remaining member that runs. If none runs, picks the first, whose error says why. */
async function coordinatorOf(
  group: DeclaredGroup,
  members: readonly Member[],
): Promise<Container | undefined> {
  const staying = group.hosts.flatMap(({ name: own, services }) => {
    const declared = services.find(({ name }) => name === group.commandService);
    const member = members.find(({ host }) => host === own);
    return declared && member ? { ...member, declared } : [];
  });
  for (const member of staying) {
    if (await takesCommands(group, member)) return member;
  }
  return staying[0];
}

async function takesCommands(group: DeclaredGroup, member: Member): Promise<boolean> {
  const { isUnreachable = false, engine, container } = member;
  const service = group.hosts
    .flatMap(({ services }) => services)
    .find(({ name }) => name === group.commandService);
  return !isUnreachable && (await engine.whyDown(container, service?.operations.failures)) === undefined;
}
