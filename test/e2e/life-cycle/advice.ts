import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { ClusterState, GroupStatus } from '../../../lib/rollout/agent/health/group-status';
import { eventually, must } from '../../../scripts/command';
import { DeployedRow } from '../contract/deployed-row';
import { apart, hold } from '../monitoring/faults';
import { Hosts } from '../recovery/hosts';

const QUIET_MILLISECONDS = 4000;

/** A fault, and what `status` must say about it. */
export interface Situation {
  readonly cause: string;
  readonly state: ClusterState;
  readonly inject: () => Promise<unknown>;
  /** Does what the advice asks for besides its commands, such as changing the code. @default nothing */
  readonly byHand?: () => unknown;
  /** Finishes a deploy that has failed meanwhile, since `status` reports its changes. @default nothing */
  readonly afterAdvice?: () => unknown;
}

/** Compares the verdict with what a client experiences, follows the printed advice, and expects no loss. */
export function expectTrueAdvice(cluster: DeployedRow, situation: Situation): Promise<void> {
  const { cause, state, inject, byHand, afterAdvice } = situation;
  return cluster.underTraffic(cause, async (traffic) => {
    await inject();
    const advice = await eventually(`the cause ${cause}`, 90, async () => {
      const { stdout } = await cluster.brokers('status', '--json');
      const answer = JSON.parse(stdout) as { groups: GroupStatus[]; advice: string[] };
      const own = answer.groups.find(({ name }) => name === cluster.group);
      const causes = [...new Set(own?.nextSteps?.map((step) => step.cause))];
      expect({ state: own?.state, causes }, stdout).toEqual({ state, causes: [cause] });
      return answer.advice;
    });
    console.log(await cluster.fails('status'));
    if (state === 'out of service') {
      const before = traffic.count;
      await sleep(QUIET_MILLISECONDS);
      expect(traffic.count).toBe(before);
    } else await traffic.goesOn(2);
    await byHand?.();
    for (const line of advice) await runPrinted(cluster, line);
    await afterAdvice?.();
    await traffic.goesOn(2);
    await eventually('a healthy cluster', 180, () => cluster.succeeds('status'));
  });
}

/** Runs the command at the end of `line` as a shell would, and agrees if it asks. */
export async function runPrinted(cluster: DeployedRow, line: string): Promise<void> {
  const command = line.slice(line.lastIndexOf('npx '));
  if (command === 'npx cdktf deploy local') return cluster.mustApply();
  const [, program, ...args] = (await must('sh', '-c', `printf '%s\\n' ${command}`)).split('\n');
  expect(program).toBe('cdktf-brokers');
  if (args[0] === 'status') await eventually('the recovery', 180, () => cluster.succeeds(...args));
  else await cluster.succeeds(...args, ...(args[0] === 'recover' ? ['--yes'] : []));
}

/** Cuts `host` off from `others`, and repairs the network when the advice says so. */
export function describeCut(host: string, others: readonly string[]): Situation {
  let repair: (() => Promise<void>) | undefined;
  return {
    cause: 'network',
    state: 'degraded',
    inject: async () => (repair = await hold(apart([host], others))),
    byHand: () => repair?.(),
  };
}

/** Empties the disks of all hosts but the first. */
export function describeLostDisks({ directory, group }: DeployedRow): Situation {
  const inject = async (): Promise<void> => {
    const hosts = await Hosts.of(directory, group);
    const lost = hosts.names.slice(1);
    // One after the other, so that the survivor has every confirmed message.
    for (const name of lost) await hosts.kill(name).then(() => hosts.emptyDisk(name));
    await hosts.start(lost);
  };
  return { cause: 'needs-recovery', state: 'out of service', inject };
}
