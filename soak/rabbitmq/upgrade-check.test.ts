import { UpgradeCondition } from '../../lib/rabbitmq/versions/upgrades';
import { engineImages } from '../../scripts/engine-images';
import { provideSeries } from '../../test/e2e/support/test-images';
import { Outcome } from '../../test/parsers/proxy-container';
import { Broker } from '../../test/parsers/rabbitmq-broker';

const BIN = '/opt/brokers/bin';
const QUEUE =
  'fun(_) -> {new, _} = rabbit_amqqueue:declare({resource, <<"/">>, queue, <<"brief">>}, false, false, [], none, <<"test">>), "" end';
const MIRRORS = ['rabbitmqctl', 'set_policy', 'copies', '^orders', '{"ha-mode":"all"}'];

/** A client that behaves like the Node.js library `amqplib` before 0.10.7. */
const SMALL_FRAMES = `fun(_) -> {ok, _} = amqp_connection:start({amqp_params_network, <<"guest">>, <<"guest">>, <<"/">>, "localhost",
  undefined, 2047, 4096, 10, 60000, none, [fun amqp_auth_mechanisms:plain/3], [], []}), "" end`;
const LIMIT = ['rabbitmqctl', 'set_policy', 'limit', '^orders', '{"delivery-limit":1000}'];

let broker: Broker;

async function start(image: string, ...options: readonly string[]): Promise<void> {
  const files = {
    '/etc/brokers/cluster': 'mnesia\nrabbit@broker-1\n',
    '/etc/rabbitmq/definitions.json': '{}',
    '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management].\n',
  };
  broker = await Broker.start(
    'broker-1',
    files,
    ['--env=RABBITMQ_NODENAME=rabbit@broker-1', ...options],
    image,
  );
}

function ask(...conditions: readonly UpgradeCondition[]): Promise<Outcome> {
  return broker.exec(`${BIN}/rabbitmq-upgrade-check`, '9.9', `else:${conditions.join(',')}`);
}

/** Returns the message on what blocks an upgrade that requires `conditions`, or undefined if nothing does. */
async function inTheWay(...conditions: readonly UpgradeCondition[]): Promise<string | undefined> {
  const { code, stderr } = await ask(...conditions);
  return code === 0 ? undefined : stderr.replace(/^RabbitMQ \S+ cannot be upgraded to 9\.9: /, '').trim();
}

afterEach(() => broker.remove());

describe('the check of an upgrade', () => {
  it('of RabbitMQ 3.10 finds flags, mirrors and transient queues, and only where they are asked for', async () => {
    await start(await provideSeries('3.10'), '--env=RABBITMQ_FEATURE_FLAGS=quorum_queue');
    const guest = { name: 'guest', password: 'guest' };
    const call = async (method: string, path: string, body: object): Promise<void> => {
      const { status, text } = await broker.api(method, path, JSON.stringify(body), guest);
      if (status >= 300) throw new Error(text);
    };
    expect(await inTheWay('feature_flags')).toMatch(
      /^enable its stable feature flags first, by rabbitmqctl enable_feature_flag: .*\bstream_queue\b/,
    );
    // A deploy runs this script as its last step.
    const joined = await broker.exec(`${BIN}/rabbitmq-node`, 'joined');
    expect(joined).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^feature flags enabled.*\bstream_queue\b/) as string,
    });
    expect(await inTheWay('no_mirrors', 'no_transients', 'feature_flags')).toBeUndefined();

    await broker.evaluate(QUEUE);
    expect((await broker.exec(...MIRRORS)).code).toBe(0);
    expect(await inTheWay('feature_flags')).toBeUndefined();
    expect(await inTheWay('no_mirrors', 'feature_flags')).toBe(
      'delete the policies that mirror queues first: copies',
    );
    expect(await inTheWay('no_transients')).toBe(
      'first delete the queues that are neither durable nor exclusive: brief',
    );

    const deadLetters = { 'x-dead-letter-exchange': 'amq.fanout' };
    for (const [name, others] of Object.entries({ orders: {}, safe: deadLetters })) {
      await call('PUT', `queues/%2F/${name}`, {
        durable: true,
        arguments: { 'x-queue-type': 'quorum', ...others },
      });
      const message = { properties: {}, routing_key: name, payload: 'x', payload_encoding: 'string' };
      await call('POST', 'exchanges/%2F/amq.default/publish', message);
    }
    const giveBack = async (times: number): Promise<void> => {
      const taken = { count: 1, ackmode: 'reject_requeue_true', encoding: 'auto' };
      for (let time = 0; time < times; time += 1)
        for (const name of ['orders', 'safe']) await call('POST', `queues/%2F/${name}/get`, taken);
    };
    await giveBack(19);
    expect(await inTheWay('no_drops')).toBeUndefined();
    expect((await ask('no_drops', 'message_size')).stdout).toBe(
      'RabbitMQ 9.9 rejects messages above 16 MiB unless settings has another limit: max_message_size\n',
    );
    await giveBack(1);
    expect(await inTheWay('no_drops')).toMatch(
      /^messages that were redelivered 20 times would be dropped .*: orders$/,
    );
    expect((await broker.exec(...LIMIT)).code).toBe(0);
    expect((await ask('no_drops')).stdout).toBe('');
  });

  it('of RabbitMQ 4.0 tells Mnesia and Khepri apart, and finds clients that could not come back', async () => {
    await start(await provideSeries('4.0'));
    expect(await inTheWay('no_small_frames')).toBeUndefined();
    await broker.evaluate(SMALL_FRAMES);
    expect(await inTheWay('no_small_frames')).toMatch(/^clients whose frame_max is below 8192 .*: guest$/);
    expect(await inTheWay('no_mirrors', 'no_khepri', 'feature_flags')).toBeUndefined();
    expect(await inTheWay('feature_flags', 'khepri')).toBe(
      'first enable the feature flag that migrates the metadata to Khepri, which cannot be undone: khepri_db',
    );
    await broker.copy({ '/etc/brokers/cluster': 'khepri\nrabbit@broker-1\n' });
    expect(await broker.exec(`${BIN}/rabbitmq-node`, 'joined')).toMatchObject({
      code: 0,
      stdout: 'metadata is kept in Khepri from now on: there is no way back to Mnesia\n',
    });
    expect(await inTheWay('feature_flags', 'khepri')).toBeUndefined();
    expect(await inTheWay('no_khepri')).toBe(
      'an experimental feature flag is enabled, so move the messages to a new cluster instead: khepri_db',
    );
  });

  it('of the newest series has nothing against a new broker', async () => {
    await start(engineImages().rabbitmq);
    expect(await inTheWay('no_mirrors', 'no_transients', 'feature_flags', 'khepri')).toBeUndefined();
  });
});
