import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { ROOT } from '../../scripts/load';
import { loginOf } from '../../test/e2e/contract/valkey';
import { Deployment } from '../../test/e2e/support/deployment';
import { Environments } from '../../test/e2e/support/environments';
import { loginIn, succeeding } from '../../test/e2e/support/first-project';
import { roundTrip } from '../../test/e2e/traffic/kafka';
import { ask } from '../../test/e2e/valkey/replication';

const STACK = 'e2e-shop';

const project = new Environments({}, {});
const leftovers = new Deployment({ prefix: STACK } as never);
const output = (name: string): string => String(project.outputs(STACK)[name]);

afterAll(async () => {
  await leftovers.remove();
  project.remove();
});

describe('the stack shop', () => {
  it('is healthy after one deploy, and has an empty second plan', async () => {
    project.use(join(ROOT, 'dist/test/e2e/shop-app.js'));
    await succeeding(project.deploy(STACK));
    expect((await succeeding(project.status(STACK))).match(/(\d) of \1 healthy/g)).toHaveLength(4);
    expect(await succeeding(project.plan(STACK))).toContain('No changes.');
  });

  it('passes an order from the exchange to the queue', async () => {
    const connection = new Connection(output('amqp_uri'));
    onTestFinished(() => connection.close());
    const publisher = connection.createPublisher({ confirm: true });
    await publisher.send({ exchange: 'orders', durable: true }, 'order 1');
    await publisher.close();
    expect(await connection.basicGet({ queue: 'orders', noAck: true })).toMatchObject({ body: 'order 1' });
  });

  it('gives events back to the group reports', async () => {
    const settings = project.outputs(STACK)['kafka_properties'] as Record<string, string>;
    // The client logs in with nothing but the settings from the output.
    const login = { servers: [], user: '', password: '', settings };
    expect(await roundTrip(login, 'events', { group: 'reports' })).toEqual({ sent: 6, read: 6 });
  });

  it('keeps carts, and no other keys', async () => {
    const login = loginOf(loginIn(output('valkey_uri')));
    await ask(login, 'SET', 'cart:1', 'tea');
    expect(await ask(login, 'GET', 'cart:1')).toBe('tea');
    await expect(ask(login, 'SET', 'other', 'tea')).rejects.toThrow('NOPERM');
  });

  it('leaves nothing when it is destroyed', async () => {
    await succeeding(project.destroy(STACK));
    expect(await leftovers.leftovers()).toEqual([]);
  });
});
