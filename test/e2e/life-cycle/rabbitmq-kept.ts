import { expect } from 'vitest';
import { parse } from 'yaml';
import { PolicyOptions } from '../../../lib';
import { LifeCycle } from '../contract/contract';
import { accessOf } from '../contract/rabbitmq';
import { step } from '../contract/step';
import { connect, drain, publish } from '../support/traffic';
import { printDrift, revertAsPrinted } from './printed-drift';

const BACKLOG = 500;
const MAIL = { pattern: '^mail$', applyTo: 'queues', definition: { 'max-length': 100 } } as const;
const UNRELATED = { pattern: '^other$', definition: { 'max-length': 1 } };
const KEPT = 'max-length of policy mail in vhost / is 100000, but the code declares 100.';
const ADVICE = /put this into the code: (.*) \(in policy mail\)/;

/** Declares the step in which an operator raises a limit for a backlog. */
export function keptLimitStep(life: LifeCycle): void {
  step('keeps a length that was raised by hand in an incident, and its backlog', async () => {
    const { cluster } = life;
    const control = (...args: string[]) =>
      cluster.succeeds('cli', cluster.group, '--', 'rabbitmqctl', ...args);
    const raise = (length: number) => control('set_policy', 'mail', '^mail$', `{"max-length":${length}}`);
    const access = accessOf(await cluster.loginOf());
    await cluster.outputOf({ policies: { mail: MAIL } });
    await raise(100_000);
    const publishing = connect(access);
    await publishing.queueDeclare({ queue: 'mail', durable: true, arguments: { 'x-queue-type': 'quorum' } });
    await publish(publishing, 'mail', BACKLOG);
    await publishing.close();

    await cluster.underTraffic('a kept length', async () => {
      expect(await cluster.succeeds('repair')).toContain(KEPT);
      const output = await cluster.outputOf({ policies: { mail: MAIL, other: UNRELATED } });
      expect(output).toContain(KEPT);
      await cluster.succeeds('restart', cluster.servers[0] ?? '');
      const drift = await printDrift(cluster);
      expect(drift).toMatch(ADVICE);
      const line = ADVICE.exec(drift)?.[1] ?? '';
      await cluster.outputOf({ policies: { mail: { ...MAIL, ...(parse(line) as Partial<PolicyOptions>) } } });

      await raise(200_000);
      await revertAsPrinted(cluster);
      await cluster.succeeds('status');
    });
    const consuming = connect(access);
    expect((await drain(consuming, 'mail', BACKLOG)).size).toBe(BACKLOG);
    await consuming.queueDelete('mail');
    await consuming.close();
  });
}
