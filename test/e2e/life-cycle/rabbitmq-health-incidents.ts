import { expect } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { accessOf } from '../contract/rabbitmq';
import { step } from '../contract/step';
import { evaluate } from '../support/broker';
import { connect, publish } from '../support/traffic';
import { expectTrueAdvice } from './advice';

const DATA = '/var/lib/rabbitmq';
const SIGNAL_ERLANG = 'kill -$0 $(grep -lsx beam.smp /proc/[0-9]*/comm | cut -d/ -f3)';
const SHORT_LOG = { pattern: '^log$', definition: { 'max-length': 10 } };
/** Keeps 550 MiB in use, as a backlog would. With the broker's own, that exceeds the watermark of 614 MiB. */
export const FILL_MEMORY = 'persistent_term:put(ballast, binary:copy(binary:copy(<<1>>, 1048576), 550)).';

/** Declares the steps that deploy to a cluster with an alarm, or with a drained host. */
export function declareHealthIncidentSteps(life: LifeCycle): void {
  const host = (number: number): string => `${life.cluster.group}-${number}`;
  const listRestarts = () => life.site.restartsOf(life.cluster.servers);
  const control = (...args: string[]) =>
    life.cluster.succeeds('cli', life.cluster.group, '--', 'rabbitmqctl', ...args);
  const awaitStatus = (text: string): Promise<string> =>
    eventually(text, 90, async () => {
      const status = await life.cluster.fails('status');
      expect(status.replace(/\s+/g, ' ')).toContain(text);
      return status;
    });

  step('ends a health incident, a disk alarm, by a lower limit without a restart', async () => {
    const { cluster } = life;
    const before = await listRestarts();
    const free = await must('docker', 'exec', host(1), 'df', '--output=avail', '-m', DATA);
    await cluster.outputOf({ props: { diskFreeLimit: { absoluteMiB: Number(/\d+/.exec(free)) - 2048 } } });
    const publishing = connect(accessOf(await cluster.loginOf()));
    await publishing.queueDeclare({ queue: 'log', durable: true, arguments: { 'x-queue-type': 'quorum' } });
    await publish(publishing, 'log', 500);
    await publishing.close();
    await cluster.underTraffic('a disk alarm', async (traffic) => {
      // The hosts share one file system.
      await must('docker', 'exec', host(1), 'fallocate', '--length=4G', `${DATA}/ballast`);
      await awaitStatus('lower diskFreeLimit, and deploy');
      expect(await cluster.errorOf({ policies: { log: SHORT_LOG } })).toContain('clients cannot write');
      await eventually('the length policy trims the queue', 60, async () => {
        expect(await control('list_queues', 'name', 'messages')).toMatch(/^log\s+10$/m);
        return true;
      });
      await cluster.outputOf({ policies: {}, props: {} });
      await traffic.goesOn(2);
    });
    await cluster.succeeds('status');
    await must('docker', 'exec', host(1), 'rm', `${DATA}/ballast`);
    await control('delete_queue', 'log');
    expect(await listRestarts()).toEqual(before);
  });

  step('fails a deploy at once in a health incident, a host drained by hand, but declares', async () => {
    const { cluster } = life;
    const before = await listRestarts();
    await expectTrueAdvice(cluster, {
      cause: 'drained',
      state: 'degraded',
      inject: () => evaluate(host(1), 'rabbit_maintenance:drain().'),
      byHand: async () => {
        await awaitStatus('2 of 3 healthy');
        const output = await cluster.errorOf({ users: ['app', 'day'] });
        expect(output).toContain(`--host ${host(1)} -- rabbitmq-upgrade revive`);
        expect(output).not.toContain('raise readyTimeoutSeconds');
        expect(await evaluate(host(2), 'rabbit_auth_backend_internal:exists(<<"day">>).')).toBe('true');
      },
      afterAdvice: () => cluster.outputOf({ users: ['app'] }),
    });
    expect(await listRestarts()).toEqual(before);
  });

  step('changes a limit and a policy in a health incident, a host that hangs', async () => {
    const { cluster } = life;
    const signal = (name: string) => must('docker', 'exec', host(1), 'bash', '-c', SIGNAL_ERLANG, name);
    const before = await listRestarts();
    await cluster.underTraffic('a host that hangs', async () => {
      await signal('STOP');
      try {
        const props = { diskFreeLimit: { absoluteMiB: 700 }, readyTimeoutSeconds: 30 };
        expect(await cluster.errorOf({ props, policies: { log: SHORT_LOG } })).toContain(
          `${host(1)}: unhealthy`,
        );
        for (const number of [2, 3])
          expect(await evaluate(host(number), 'rabbit_disk_monitor:get_disk_free_limit() bsr 20.')).toBe(
            '700',
          );
        expect(await evaluate(host(2), 'is_list(rabbit_policy:lookup(<<"/">>, <<"log">>)).')).toBe('true');
      } finally {
        await signal('CONT');
      }
      await cluster.outputOf({ props: {}, policies: {} });
    });
    await cluster.succeeds('status');
    expect(await listRestarts()).toEqual(before);
  });

  step('resumes after a health incident, its own interrupted drain', async () => {
    const { cluster } = life;
    await cluster.underTraffic('an interrupted roll-out', async () => {
      // A roll-out does this right before it stops a host.
      const drain = 'echo restart rabbitmq >>/run/brokers/unapplied && /opt/brokers/bin/rabbitmq-node drain';
      await must('docker', 'exec', host(2), 'sh', '-c', drain);
      await must('docker', 'exec', host(3), 'touch', `${DATA}/rejoining`);
      await expect(
        must('docker', 'exec', host(2), '/opt/brokers/bin/rabbitmq-node', 'may-stop'),
      ).rejects.toThrow(`${host(3)} had lost its data`);
      await must('docker', 'exec', host(3), 'rm', `${DATA}/rejoining`);
      expect(await cluster.outputOf({ users: ['app', 'late'] })).toContain(`${host(2)}: restarting`);
    });
    await cluster.succeeds('status');
  });

  step('ends a health incident, a memory alarm on the last host to restart, by more memory', async () => {
    const { cluster } = life;
    await cluster.underTraffic('a memory alarm', async (traffic) => {
      await evaluate(host(3), FILL_MEMORY);
      await awaitStatus('raise memoryMiB');
      await cluster.outputOf({ props: { memoryMiB: 2048 } });
      await traffic.goesOn(2);
    });
    await cluster.succeeds('status');
  });
}
