/** Shows what `status`, the alerts and a deploy say about one broker whose program sets no option for it. */
import { Connection } from 'rabbitmq-client';
import { eventually } from '../../scripts/command';
import { WatchedSettings } from './apps/watched-broker';
import { evaluate } from './support/broker';
import { Deployment } from './support/deployment';
import { open } from './support/traffic';

const PREFIX = 'e2e-stuck';
const deployment = new Deployment<WatchedSettings>(
  { prefix: PREFIX, subnet: '172.30.187.0/24', queues: ['jobs'] },
  'watched-broker',
);
let connection: Connection;

beforeAll(() => deployment.mustApply());
afterAll(() => deployment.remove());
beforeEach(async () => {
  connection = open(await deployment.outputs());
});
afterEach(() => {
  connection.unsafeDestroy();
});

async function crashOn(queue: string): Promise<void> {
  const channel = await connection.acquire();
  await eventually('a message', 10, () => channel.basicGet({ queue }));
  await channel.close();
}

it('exits with 3 for a container setting that is not deployed, also from the cache', async () => {
  expect(await deployment.succeeds('status')).not.toMatch(/warning/i);
  deployment.change({ openFiles: 4096 });
  for (const source of ['synth', 'cache'])
    expect(await deployment.command('status'), source).toMatchObject({
      code: 3,
      output: expect.stringContaining('changes that are not deployed') as unknown,
    });
  deployment.change({ openFiles: undefined });
  await deployment.succeeds('status');
});

it('names stuck queues and dropped messages in alerts and in status, which still succeeds', async () => {
  const channel = await connection.acquire();
  await channel.confirmSelect();
  for (const queue of ['untyped', 'restarted']) await channel.queueDeclare({ queue, durable: true });
  await channel.queueDeclare({ queue: 'limited', durable: true, arguments: { 'x-delivery-limit': 1 } });
  for (const queue of ['jobs', 'untyped', 'restarted', 'limited', 'nowhere'])
    await channel.basicPublish(queue, 'body');
  for (const queue of ['restarted', 'limited', 'limited']) await crashOn(queue);
  for (let time = 0; time < 25; time++) for (const queue of ['jobs', 'untyped']) await crashOn(queue);
  const alerts = await eventually('the alerts', 180, async () => {
    for (const queue of ['jobs', 'untyped']) await crashOn(queue);
    const { output } = await deployment.brokers('alerts');
    for (const queue of ['jobs', 'untyped'])
      expect(output).toMatch(new RegExp(`Queue ${queue} in vhost / has a`));
    return output;
  });
  const status = await deployment.succeeds('status');
  console.log(alerts, status);
  expect(alerts).toContain('DeliveryLimitDrops');
  expect(status).toMatch(/queue jobs in vhost \/ has a message/);
  expect(status).toMatch(/queue untyped in vhost \/ has a message/);
  expect(status).toMatch(/dropped 1 messages that matched no\s+binding/);
  expect(alerts + status).not.toContain('restarted');
});

it('finishes a deploy under an alarm and then fails, but not the deploy that ends the alarm', async () => {
  const broker = `${PREFIX}-rabbitmq-1`;
  await evaluate(broker, 'rabbit_alarm:set_alarm({{resource_limit, disk, node()}, []}).');
  const error = await deployment.errorOf({ queues: ['jobs', 'later'] });
  console.log(deployment.transcript.slice(-2500));
  expect(error).toContain('has all its changes, but clients cannot write: a disk alarm');
  expect(await connection.queueDeclare({ queue: 'later', passive: true })).toMatchObject({ queue: 'later' });
  expect((await deployment.plan()).code).toBe(0);
  expect(await deployment.fails('status')).toContain('queue jobs in vhost / has a message');
  // The new limit replaces the container.
  await deployment.outputOf({ openFiles: 4096 });
  await deployment.succeeds('status');
});
