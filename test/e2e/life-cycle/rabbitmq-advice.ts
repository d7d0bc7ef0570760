import { must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { evaluate } from '../support/broker';
import { describeCut, describeLostDisks, expectTrueAdvice, Situation } from './advice';
import { declareHealthIncidentSteps, FILL_MEMORY } from './rabbitmq-health-incidents';

const state = 'out of service';
const MEMBER = "{'%2F_orders', node()}";
const BALLAST = '/var/lib/rabbitmq/ballast';

/** Declares the steps that check the verdict and the advice of `status` for RabbitMQ's own faults. */
export function adviceSteps(life: LifeCycle): void {
  const host = (number: number): string => `${life.cluster.group}-${number}`;
  const check = (situation: Situation): Promise<void> => expectTrueAdvice(life.cluster, situation);
  const evaluateOn = (numbers: readonly number[], expression: string) => async () => {
    for (const number of numbers) await evaluate(host(number), expression);
  };

  step('advises on two drained nodes', () =>
    check({
      cause: 'drained',
      state,
      inject: evaluateOn([2, 3], 'rabbit_maintenance:drain().'),
      // A revive skips the last leader, which the next step covers.
      afterAdvice: evaluateOn([3], `ra:restart_server(quorum_queues, ${MEMBER}).`),
    }),
  );

  step('advises on a stopped member of a quorum queue', () =>
    check({
      cause: 'needs-restart',
      state: 'degraded',
      inject: evaluateOn([3], `ra:stop_server(quorum_queues, ${MEMBER}).`),
    }),
  );

  step('advises on what was changed by hand', async () => {
    for (const [cause, expression] of [
      ['watermark-lowered', 'vm_memory_monitor:set_vm_memory_high_watermark(0.01).'],
      ['disk-limit-raised', 'rabbit_disk_monitor:set_disk_free_limit(1000000000000000).'],
    ] as const)
      await check({ cause, state, inject: evaluateOn([2], expression) });
    for (const [cause, expression] of [
      ['listeners-suspended', 'rabbit_maintenance:suspend_all_client_listeners().'],
      ['app-stopped', 'rabbit:stop().'],
    ] as const)
      await check({ cause, state: 'degraded', inject: evaluateOn([3], expression) });
  });

  step('advises on a memory alarm and a disk alarm', async () => {
    const { cluster } = life;
    const free = await must('docker', 'exec', host(1), 'df', '--output=avail', '-m', '/var/lib/rabbitmq');
    // The first deploy also leaves 3 GiB above the disk limit, which the second fault fills.
    const props = { memoryMiB: 2048, diskFreeLimit: { absoluteMiB: Number(/\d+/.exec(free)) - 3072 } };
    const deployWith = (changed: object) => () => {
      cluster.change({ props: changed });
    };
    await check({
      cause: 'memory-alarm',
      state,
      inject: evaluateOn([2], FILL_MEMORY),
      byHand: deployWith(props),
    });
    const fillDisk = () => must('docker', 'exec', host(1), 'fallocate', '--length=6G', BALLAST);
    await check({ cause: 'disk-alarm', state, inject: fillDisk, byHand: deployWith({}) });
    await must('docker', 'exec', host(1), 'rm', BALLAST);
  });

  declareHealthIncidentSteps(life);

  step('advises on a cut link', () => check(describeCut(host(1), [host(2)])));

  step('advises on two lost disks', () => check(describeLostDisks(life.cluster)));
}
