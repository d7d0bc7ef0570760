import { Command } from '../../core/model/service';
import { UNAPPLIED } from './container-service';
import { AgentError, CommandResult, Engine, lastLine } from './engine';

/** Each step of `rabbitmq-leave` has a limit of its own; there is one for each stream. */
const LEAVE_SECONDS = 3600;
/** Exit code of `leaveCommand` for a host that stays as it was. */
const STAYS = 3;

/** A host as the container of its first service, which speaks for it. */
export interface Member {
  readonly host: string;
  /** Name of the service. */
  readonly service: string;
  readonly container: string;
  /** The engine that has the container. */
  readonly engine: Engine;
  /** Whether its host takes no commands, e.g. a machine that never booted. @default false */
  readonly isUnreachable?: boolean;
}

/** The group that hosts leave. */
export interface LeftGroup {
  readonly name: string;
  /** See `GroupSpec.leaveCommand`. */
  readonly leaveCommand?: Command;
  /** Members that stay, at least one. */
  readonly staying: readonly Member[];
}

/**
 * Takes `leaving` out of a group, last one first, while they still run, and prepares it for the end of services of hosts that stay. A run
 * that ends half-way leaves a note on each host that it touched: if that is declared again, the next roll-out restarts it.
 * @param ending services of hosts that stay, each as `HOST/SERVICE`
 * @throws AgentError when something cannot go without loss
 */
export async function takeOut(
  group: LeftGroup,
  leaving: readonly Member[],
  ending: readonly string[] = [],
): Promise<void> {
  const { name, leaveCommand } = group;
  if (ending.length > 0) console.log(`${name}: ${ending.join(', ')} end`);
  if (leaveCommand === undefined || leaving.length + ending.length === 0) return;
  const speaker = await speakerOf(group);
  if (speaker === undefined) return;
  const ask = (...words: readonly string[]): Promise<CommandResult> =>
    speaker.engine.exec(speaker.container, [...leaveCommand, ...words, ...ending], {
      limitSeconds: LEAVE_SECONDS,
    });
  for (const member of [...leaving].reverse()) {
    const { host } = member;
    console.log(`${name}: ${host} leaves`);
    const others = leaving.map((other) => other.host).filter((other) => other !== host);
    const takeBack = await noteRestart(member);
    const answer = await ask(host, ...others.reverse());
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
 * Notes that a member has to be restarted, which its leaving concerns. Nothing where that does not run: such a container is made anew.
 * @returns takes the note back
 */
async function noteRestart(member: Member): Promise<() => Promise<void>> {
  if (!(await takesCommands(member))) return () => Promise.resolve();
  const { host, service, container, engine } = member;
  const edit = async (script: string): Promise<void> => {
    const { code, stderr } = await engine.exec(container, ['sh', '-c', script]);
    if (code !== 0) throw new AgentError(`${host}: its restart cannot be noted: ${lastLine(stderr)}`);
  };
  await edit(`mkdir -p /run/brokers && echo 'restart ${service}' >>${UNAPPLIED}`);
  return () => edit(`sed -i '$d' ${UNAPPLIED} && { test -s ${UNAPPLIED} || rm ${UNAPPLIED}; }`);
}

/** The first member that stays and runs; where none runs, the first one, which says why not. */
async function speakerOf({ staying }: LeftGroup): Promise<Member | undefined> {
  for (const member of staying) {
    if (await takesCommands(member)) return member;
  }
  return staying[0];
}

async function takesCommands({ isUnreachable = false, engine, container }: Member): Promise<boolean> {
  return !isUnreachable && (await engine.whyDown(container)) === undefined;
}
