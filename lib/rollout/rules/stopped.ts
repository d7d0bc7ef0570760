/** Starts services that have exited. That stops nothing, so it needs no safety check. */
import { RollOutError } from './control';
import { findOwnProblem } from './order';
import { withProgress } from './progress';
import { awaitAndListProblems, lines, notHealthyError } from './readiness';
import { Run, Target, ask, isServer, inParallel, targetsOf } from './targets';

/** How long to wait for services while other hosts stay down, without which they may never recover. */
const DEGRADED_SECONDS = 30;
/** How long an alarm may last after a command. A node that catches up can raise one for a moment. */
const ALARM_SECONDS = 30;

/** What `startStopped` has done, and what it leaves. */
export interface StartResult {
  readonly started: readonly Target[];
  /** The run for the following steps. It waits only briefly if hosts stay down, and not for them. */
  readonly run: Run;
  /** One sentence for each unreachable host, and for each server that stays down. */
  readonly down: readonly string[];
}

/**
 * Starts those of the `chosen` services that have exited, all at once, since each may need the others.
 * Gives them time to become healthy, and does not fail if they do not.
 * @param all every service of the group
 * @throws RollOutError when one cannot be started, after all have been tried
 */
export async function startStopped(
  run: Run,
  all: readonly Target[],
  chosen: (target: Target) => boolean,
): Promise<StartResult> {
  const stopped = await findStoppedTargets(run, all);
  const started = [...stopped.keys()].filter(chosen);
  await inParallel(started, async (target) => {
    run.io.print(`${target.label}: starting, since ${stopped.get(target)}`);
    await withProgress(run.io, `${target.label}: still starting`, () =>
      ask(target, (service) => service.restart()),
    );
  });
  const { group } = run;
  const away = group.hosts.filter(({ unreachable }) => unreachable !== undefined);
  const left = [...stopped].filter(([target]) => !chosen(target) && isServer(target));
  const missingHosts = [...away.map(({ name }) => name), ...left.map(([{ host }]) => host)];
  const readyTimeoutSeconds = Math.min(group.readyTimeoutSeconds, DEGRADED_SECONDS);
  const next =
    missingHosts.length === 0 ? run : { ...run, missingHosts, group: { ...group, readyTimeoutSeconds } };
  const everyHost = group.hosts.map(({ name }) => name);
  await awaitAndListProblems(next, started, everyHost, true);
  const down = [...away.flatMap(({ unreachable }) => unreachable ?? []), ...left.map(sentenceOf)];
  return { started, run: next, down };
}

/**
 * Ends a command by waiting until every service of the group is healthy. Does not wait if one is down.
 * @throws RollOutError with the unhealthy services, and the command that fixes them
 */
export async function assertHealthy(run: Run, stack: string): Promise<void> {
  const all = targetsOf(run.group);
  const stopped = await findStoppedTargets(run, all);
  const down = [
    ...run.group.hosts.flatMap(({ unreachable }) => unreachable ?? []),
    ...[...stopped].map(sentenceOf),
  ];
  const fail = (text: string): never => {
    throw new RollOutError(`${text}\n${adviceOf(run, stack, down)}`);
  };
  if (down.length > 0)
    fail(
      lines(`${run.group.name} ${areAllUnknown(run, down) ? 'cannot be checked' : 'is not healthy'}:`, down),
    );
  const readyTimeoutSeconds = Math.min(run.group.readyTimeoutSeconds, ALARM_SECONDS);
  for (const wait of [run, { ...run, countsAlarms: true, group: { ...run.group, readyTimeoutSeconds } }]) {
    const problems = await awaitAndListProblems(wait, all, [], true);
    if (problems.length > 0) fail(notHealthyError(wait, problems).message);
  }
}

/** Whether `down` lists only hosts to which this computer has no access. */
export function areAllUnknown({ group }: Run, down: readonly string[]): boolean {
  return group.hosts.filter(({ isUnknown }) => isUnknown).length === down.length;
}

/** Names the command that helps a group that is not healthy. @param down what is unreachable or has ended */
export function adviceOf({ group }: Run, stack: string, down: readonly string[]): string {
  if (group.hosts.some(({ isUnknown }) => isUnknown))
    return `Restore your access to the hosts, then: npx cdktf-brokers status ${stack}`;
  if (group.hosts.some(({ unreachable }) => unreachable !== undefined))
    return `Bring the missing machines back, then: npx cdktf deploy ${stack}`;
  return down.length > 0
    ? `To start all stopped services: npx cdktf-brokers repair ${stack}`
    : `For details: npx cdktf-brokers status ${stack}`;
}

/** Finds the services that have exited or keep crashing, with the reasons. */
async function findStoppedTargets(
  run: Run,
  targets: readonly Target[],
): Promise<ReadonlyMap<Target, string>> {
  const found = await inParallel(targets, (target) =>
    ask(target, async (service): Promise<[Target, string][]> => {
      const reason = await service.whyDown();
      if (reason === undefined) return [];
      // A service is reported as crashing for a while after it has recovered.
      return (await findOwnProblem(run, target)) === undefined ? [] : [[target, reason]];
    }),
  );
  return new Map(found.flat());
}

function sentenceOf([{ label }, reason]: readonly [Target, string]): string {
  return `${label}: ${reason}`;
}
