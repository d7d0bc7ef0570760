import { mainServiceOf } from '../../core/model/host';
import { isAdded } from '../../core/model/sidecar';
import { IPlannedStops } from '../rules/control';
import { UNAPPLIED } from './checksums';
import { WORK_SECONDS } from './container-service';
import { AgentError, CommandResult, Engine, lastLine } from './engine';
import { DeclaredGroup } from './request';

/** Exit code of `leaveCommand` for a host that stays as it was. */
const STAYS = 3;

/** A host, reached by the container of the service that runs the commands of its group. */
export interface Member {
  readonly host: string;
  readonly container: string;
  /** The engine that has the container. */
  readonly engine: Engine;
  /** Whether its host takes no commands, e.g. a machine that never booted. @default false */
  readonly isUnreachable?: boolean;
}

/**
 * Takes `leaving` out of a group while they still run, last one first. Also prepares the group for losing
 * services of remaining hosts. An interrupted run leaves a note on each host that it touched. If such a host
 * is declared again, the next roll-out restarts it.
 * @param services those of hosts that stay, each as `HOST/SERVICE`
 * @param stops is told of each host that is about to lose services
 * @throws AgentError when something cannot go without loss
 */
export async function takeOut(
  group: DeclaredGroup,
  members: readonly Member[],
  leaving: readonly Member[],
  services: readonly string[] = [],
  stops?: IPlannedStops,
): Promise<void> {
  const { name, leaveCommand } = group;
  if (services.length > 0) console.log(`${name}: ${services.join(', ')} end`);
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
  const speaker = await speakerOf(group, members);
  if (speaker === undefined) return silence(leaving);
  const ask = (...words: readonly string[]): Promise<CommandResult> =>
    speaker.engine.exec(speaker.container, [...leaveCommand, ...words, ...ending], {
      limitSeconds: group.limitSeconds?.leave ?? WORK_SECONDS,
    });
  for (const member of [...leaving].reverse()) {
    const { host } = member;
    console.log(`${name}: ${host} leaves`);
    const others = leaving.map((other) => other.host).filter((other) => other !== host);
    const takeBack = await noteRestart(group, member);
    await stops?.begin(host);
    const answer = await ask(host, ...others.reverse());
    await (answer.code === 0 ? silence([member]) : stops?.end(host));
    if (answer.code === STAYS) await takeBack();
    if (answer.code !== 0) throw new AgentError(`${host} cannot leave ${name}: ${lastLine(answer.stderr)}`);
    console.log(answer.stdout.trim());
  }
  if (leaving.length > 0) return;
  const { code, stdout, stderr } = await ask();
  if (code !== 0) throw new AgentError(`${name} cannot do without ${ending.join(', ')}: ${lastLine(stderr)}`);
  if (stdout.trim() !== '') console.log(stdout.trim());
}

/**
 * Notes that a leaving member needs a restart. Skips a stopped container, which is replaced anyway.
 * @returns a function that removes the note
 */
async function noteRestart(group: DeclaredGroup, member: Member): Promise<() => Promise<void>> {
  if (!(await takesCommands(group, member))) return () => Promise.resolve();
  const { host, container, engine } = member;
  const edit = async (script: string): Promise<void> => {
    const { code, stderr } = await engine.exec(container, ['sh', '-c', script]);
    if (code !== 0) throw new AgentError(`${host}: its restart cannot be noted: ${lastLine(stderr)}`);
  };
  await edit(`mkdir -p /run/brokers && echo 'restart ${group.commandService}' >>${UNAPPLIED}`);
  return () => edit(`sed -i '$d' ${UNAPPLIED} && { test -s ${UNAPPLIED} || rm ${UNAPPLIED}; }`);
}

/** Picks the first remaining member that runs. If none runs, picks the first, whose error says why. */
async function speakerOf(group: DeclaredGroup, members: readonly Member[]): Promise<Member | undefined> {
  const staying = group.hosts
    .filter(({ services }) => services.some(({ name }) => name === group.commandService))
    .flatMap(({ name }) => members.filter(({ host }) => host === name));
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
