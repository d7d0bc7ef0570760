/** Finds the `leaveCommand` of a killed deploy, which goes on in its container. */
import { Command } from '../../../core/model/hosts/service';
import { QUOTA_INTERVAL_SECONDS } from '../../rules/command-quota';
import { RollOutIo } from '../../rules/control';
import { withProgress } from '../../rules/progress';
import { AgentError } from '../agent-error';
import { LIMIT_SECONDS } from '../engine/engine';
import { inlineScript } from '../engine/inline-script';
import { DeclaredGroup } from '../request';
import { WORK_SECONDS } from './container-service';
import { Container } from './service-command';

type Coordinator = Pick<Container, 'engine' | 'container'>;

/** Wraps a `leaveCommand` so that `awaitRunningLeave` finds it. */
export function markAsLeave(command: Command): Command {
  return ['env', 'LEAVING=1', ...command];
}

/**
 * Waits until none of `coordinators` runs a `leaveCommand`, unless the group has `leaveOnCancel`.
 * @returns whether one was running
 * @throws AgentError when it exceeds its time limit
 */
export async function awaitRunningLeave(
  group: DeclaredGroup,
  coordinators: readonly Coordinator[],
  io: Pick<RollOutIo, 'print'>,
): Promise<boolean> {
  if (group.leaveCommand === undefined || group.leaveOnCancel !== undefined) return false;
  const answers = await Promise.all(coordinators.map((each) => isRunningAfter(0, each)));
  const busy = coordinators.filter((_, index) => answers[index]);
  if (busy.length === 0) return false;
  io.print(`${group.name}: waiting for the removal of a host, which an interrupted deploy has begun`);
  const limit = group.limitSeconds?.leave ?? WORK_SECONDS;
  await withProgress(io, `${group.name}: still removing that host`, async () => {
    for (const coordinator of busy)
      for (let waited = 0; await isRunningAfter(QUOTA_INTERVAL_SECONDS, coordinator);) {
        waited += QUOTA_INTERVAL_SECONDS;
        if (waited >= limit)
          throw new AgentError(`the removal of a host has not ended after ${limit} s. Deploy again.`);
      }
  });
  return true;
}

/** A container that takes no commands runs none. The next steps of the deploy report why. */
async function isRunningAfter(seconds: number, { engine, container }: Coordinator): Promise<boolean> {
  const command = inlineScript('rollout-await-removal', String(seconds));
  const { stdout } = await engine.exec(container, command, { limitSeconds: seconds + LIMIT_SECONDS });
  return stdout.trim() === 'running';
}
