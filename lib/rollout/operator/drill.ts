import { randomBytes } from 'node:crypto';
import { Command } from '../../core/model/hosts/service';
import { AgentError } from '../agent/agent-error';
import { lastLine } from '../agent/engine/engine';
import { inlineScript } from '../agent/engine/inline-script';
import { ContainerService } from '../agent/service/container-service';
import { execSecretScript } from '../agent/service/own-scripts';
import { RollOutIo } from '../rules/control';
import { awaitHealthy } from '../rules/readiness';
import { disrupt } from '../rules/safe-point';
import { targetsOf } from '../rules/targets';
import { drillReport } from './drill-report';
import { ReachedGroup } from './reached-group';
import { addStopAnswer, createStopQuestion } from './status/stop-answer';

/** Messages flow for this long before the kill, and after the return. */
const CALM_MILLISECONDS = 2000;
/** The killed service stays down for this long, unless its platform starts it sooner. */
const AWAY_MILLISECONDS = 15_000;
/** Longer than the sender's own timeout. */
const LIMIT_SECONDS = 1100;

/**
 * Kills the leader of a temporary queue under traffic, starts it again, and prints the result.
 * @throws AgentError while a replica is missing, and when a confirmed message is lost
 */
export async function drill(group: ReachedGroup, io: RollOutIo): Promise<void> {
  const { name, operator, commandService } = group.declared;
  const { drill: program, drillSender } = operator ?? {};
  if (program === undefined || drillSender === undefined) throw new AgentError(`${name} holds no messages`);
  await assertSpareReplicas(group);
  const first = await group.findRunningService(commandService);
  try {
    const [host, service, ...kinds] = lastLine(await answerOf(first, [...program, 'prepare'])).split(' ');
    const leader = group.services.find((each) => each.host === host && each.service.name === service);
    if (leader === undefined) throw new AgentError(`No host of ${name} is the leader for the test messages.`);
    const sender = await group.findRunningService(commandService, (other) => other !== host);
    const id = `d${randomBytes(4).toString('hex')}`;
    const sent = await whileSending(sender, id, [...drillSender, id, ...program, 'send'], async () => {
      await io.pause(CALM_MILLISECONDS);
      io.print(`${leader.host}: is the leader for the test messages; killing its ${leader.service.name}`);
      const { control } = group;
      await control.plannedStops?.begin(leader.host);
      try {
        await killAndRevive(leader.service, io);
        await awaitHealthy({ group: control, io }, targetsOf(control), true);
      } finally {
        await control.plannedStops?.end(leader.host);
      }
      await io.pause(CALM_MILLISECONDS);
    });
    const [confirmed = 0, wait = 0] = lastLine(sent).split(' ').map(Number);
    // Only the messages come back: a tool may print much around each, and a platform may cut a long answer.
    const filter = `"$@" | { grep -oE '${id}-[0-9]+(:[a-z-]+)?' || true; }`;
    const read = await answerOf(sender, ['bash', '-o', 'pipefail', '-c', filter, 'read', ...program, 'read']);
    const { text, hasFailed } = drillReport({ confirmed, waitMilliseconds: wait, kinds, read });
    if (hasFailed) throw new AgentError(`${name}: ${text}`);
    for (const line of `${name}: ${text}`.split('\n')) io.print(line);
  } finally {
    await answerOf(first, [...program, 'remove']).catch((error: unknown) => {
      io.print(`${name}: could not remove cdktf-brokers-drill: ${(error as Error).message}`);
    });
  }
}

async function assertSpareReplicas(group: ReachedGroup): Promise<void> {
  const { name, hosts } = group.declared;
  if (hosts.length < 2) throw new AgentError(`${name} has only one host, so it cannot fail over.`);
  const reports = await group.ask(createStopQuestion);
  const problems = group
    .addUnreachable(reports.map(addStopAnswer))
    .flatMap((status) =>
      status.mayStop === true
        ? []
        : `  ${status.host}: ${status.problem ?? status.neededFor ?? 'has files that differ from the code. Deploy first.'}`,
    );
  if (problems.length > 0)
    throw new AgentError(
      [`The drill was not started, because ${name} may have no spare replica:`, ...new Set(problems)].join(
        '\n',
      ),
    );
}

/** Runs `fault` from the first confirmed message on. Resolves to the sender's output. */
async function whileSending(
  sender: ContainerService,
  id: string,
  command: Command,
  fault: () => Promise<void>,
): Promise<string> {
  const marks = `/run/brokers/drill-${id}`;
  const sending = answerOf(sender, command);
  const ended = Promise.allSettled([sending]);
  try {
    const awaitStart = inlineScript('rollout-once-started', `${marks}.started`, '60');
    const { code } = await sender.engine.exec(sender.container, awaitStart);
    if (code !== 0) throw new AgentError('No message was confirmed within a minute, so nothing was killed.');
    await fault();
  } finally {
    await sender.engine.exec(sender.container, ['touch', `${marks}.stop`]);
    await ended;
  }
  return sending;
}

/** Restarts the service even after Ctrl-C. */
async function killAndRevive({ engine, container }: ContainerService, io: RollOutIo): Promise<void> {
  await disrupt(async () => {
    await engine.require(['kill', container], `Cannot kill ${container}`);
    await io.pause(AWAY_MILLISECONDS);
    await engine.revive(container);
  });
}

async function answerOf(service: ContainerService, command: Command): Promise<string> {
  const { code, stdout, stderr } = await execSecretScript(service, command, LIMIT_SECONDS);
  if (code !== 0)
    throw new AgentError(
      `The drill failed in ${service.container}: ${lastLine(stderr) || `exit code ${code}`}`,
    );
  return stdout;
}
