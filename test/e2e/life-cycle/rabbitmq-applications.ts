/** The steps of RabbitMQ's life cycle with clients that declare their own queues. */
import { expect, onTestFinished } from 'vitest';
import { must } from '../../../scripts/command';
import { stretched } from '../../../scripts/time-limit';
import { startCelery, startSpringAmqp } from '../applications/rabbitmq-frameworks';
import { readBlocks } from '../applications/recipes';
import { expectSurvival } from '../applications/running-application';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { accessOf } from '../contract/rabbitmq';
import { IS_SMOKE, smokeStep, step } from '../contract/step';
import { drain, open, publish } from '../support/traffic';

const APPLICATION = 'tasks';
const PLUGINS = { plugins: ['rabbitmq_shovel'] };
const CLASSIC = { extraLines: ['default_queue_type = classic'] };

export function applicationSteps(life: LifeCycle): void {
  const connect = async (...options: readonly string[]): Promise<string> =>
    (await life.cluster.brokers('connect', life.cluster.group, '--user', APPLICATION, ...options)).stdout;

  smokeStep('keeps a Celery application running through restart, with nothing lost', async () => {
    const { cluster } = life;
    await cluster.outputOf({ application: APPLICATION });
    await expectSurvival([await startCelery(await connect())], async () => {
      const output = await cluster.succeeds('restart', cluster.group);
      expect(output.match(/: restarting/g)).toHaveLength(3);
      expect(output).not.toContain('Warning');
    });
    if (!IS_SMOKE) await removeApplication(cluster);
  });

  step(
    'keeps Celery and Spring applications running through a deploy that restarts all brokers',
    async () => {
      const { cluster } = life;
      const { authority } = await cluster.loginOf();
      await cluster.outputOf({ application: APPLICATION });
      const applications = [
        await startCelery(await connect('--tls'), authority),
        await startSpringAmqp(await connect('--tls', '--as', 'spring')),
      ];
      await expectSurvival(applications, async () => {
        expect((await cluster.outputOf({ value: 768 })).match(/: restarting/g)).toHaveLength(3);
      });
      await removeApplication(cluster);
    },
  );

  step("warns of an application's classic queue, and changes the default once it is converted", async () => {
    const { cluster } = life;
    const connection = open(accessOf(await cluster.loginOf()));
    onTestFinished(() => {
      connection.unsafeDestroy();
    });
    const declare = () =>
      connection.queueDeclare({ queue: 'jobs', durable: true, arguments: { 'x-max-length': 999 } });
    await cluster.outputOf({ props: CLASSIC });
    await declare();
    await publish(connection, 'jobs', 200);
    const warning = /While (\S+) is stopped, these unreplicated queues are unavailable: jobs in vhost \/\./;
    const [, host = ''] = warning.exec(await cluster.succeeds('status', '--verbose')) ?? [];
    expect(cluster.servers).toContain(host);
    expect(await cluster.succeeds('restart', host)).toMatch(warning);
    // The other brokers leave the queue out of their usual list while its host is down.
    await must('docker', 'stop', '--time=60', host);
    expect(await cluster.fails('status', '--verbose')).toMatch(warning);
    expect(await cluster.errorOf({ props: {} })).toContain('PRECONDITION_FAILED: jobs in vhost / (classic).');
    expect(await must('docker', 'inspect', '--format={{.State.Running}}', host)).toBe('false');
    await cluster.outputOf({ props: { ...PLUGINS, ...CLASSIC } });
    await declare();

    const [moveOut = '', deleteOld = '', moveBack = '', deleteTemporary = ''] = readBlocks(
      'docs/rabbitmq.md',
      'Declare queues and users',
      'Change the default queue type',
      'sh',
    );
    const count = async (queue: string) =>
      (await connection.queueDeclare({ queue, passive: true })).messageCount;
    const awaitMessagesIn = (queue: string) =>
      expect.poll(() => count(queue), { timeout: stretched(30_000), interval: 500 }).toBe(200);
    await runCommands(cluster, moveOut);
    await awaitMessagesIn('jobs.moving');
    await runCommands(cluster, deleteOld);
    await cluster.outputOf({ props: PLUGINS });
    await declare();
    await runCommands(cluster, moveBack);
    await awaitMessagesIn('jobs');
    await runCommands(cluster, deleteTemporary);
    expect(await cluster.succeeds('status')).not.toContain('warning');
    expect((await drain(connection, 'jobs', 200)).size).toBe(200);
    await connection.queueDelete('jobs');
    await cluster.outputOf({ props: {} });
  });

  step("rejects more memory whose disk limit would block the applications' publishers", async () => {
    const { site, cluster } = life;
    const before = await site.restartsOf(cluster.servers);
    const error = await cluster.errorOf({ props: { memoryMiB: 1_000_000, diskFreeLimit: { relative: 10 } } });
    expect(error).toContain('diskFreeLimit would rise to 10000000 MiB with 1000000 MiB of memory');
    await cluster.expectRoundTrip();
    await cluster.outputOf({ props: {} });
    expect(await site.restartsOf(cluster.servers)).toEqual(before);
  });
}

/** Deletes Celery's many queues, which would slow the later steps down. */
async function removeApplication(cluster: DeployedRow): Promise<void> {
  await cluster.outputOf({ application: undefined });
}

/** Runs the manual's commands, with the arguments that a shell would pass. */
async function runCommands(cluster: DeployedRow, script: string): Promise<void> {
  const lines = await must('sh', '-c', `npx() { shift 3; printf '%s\\t' "$@"; printf '\\0'; }\n${script}`);
  for (const line of lines.split('\t\0').filter(Boolean))
    await cluster.succeeds('cli', cluster.group, ...line.split('\t'));
}
