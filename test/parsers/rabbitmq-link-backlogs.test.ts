// Messages that wait for a link, on a real broker. The declarations have no options.
import { setTimeout as pause } from 'node:timers/promises';
import { LinkEndpoint, RabbitMqCluster, RabbitMqVersion } from '../../lib';
import { eventually } from '../../scripts/command';
import { readBlocks } from '../e2e/applications/recipes';
import { documentOf, oneNode } from '../rabbitmq/handles/declared';
import { BIN, broker, call, deploy, run, startBroker } from './rabbitmq-stacks';

const PLUGINS = '/etc/rabbitmq/enabled_plugins';

function publish(exchange: string, payload: string, key = '', vhost = '%2F'): Promise<unknown> {
  const message = { properties: { delivery_mode: 2 }, routing_key: key, payload, payload_encoding: 'string' };
  return call('POST', `exchanges/${vhost}/${exchange}/publish`, message);
}

/** Consumes until `count` different messages have arrived. */
async function receive(queue: string, count: number): Promise<number> {
  const seen = new Set<unknown>();
  const options = { count: 1000, ackmode: 'ack_requeue_false', encoding: 'auto' };
  await eventually('the messages', 20, async () => {
    for (const { payload } of await call('POST', `queues/%2F/${queue}/get`, options)) seen.add(payload);
    return seen.size >= count || undefined;
  }).catch(() => undefined);
  return seen.size;
}

function awaitBinding(vhost: string, source: string): Promise<unknown> {
  return eventually(
    'the link',
    30,
    async () => (await call('GET', `exchanges/${vhost}/${source}/bindings/source`))[0],
  );
}

/** Runs commands of the manual in the broker's container. Resolves to their errors. */
async function runManual(script: string): Promise<string> {
  const npx = `npx() { shift 4; ${BIN}/rabbitmq-cli "$@"; }`;
  const { code, stderr } = await broker.exec('bash', '-ec', `${npx}\n${script}`);
  return code === 0 ? '' : stderr;
}

describe.each(['4.0', '4.3'])('RabbitMQ %s', (series) => {
  function define(declare: (cluster: RabbitMqCluster) => void): object {
    const cluster = oneNode({ version: RabbitMqVersion.of(series) });
    declare(cluster);
    return { ...documentOf(cluster), users: [] };
  }

  beforeAll(async () => {
    await startBroker(series);
    const plugins = '[rabbitmq_management,rabbitmq_federation,rabbitmq_shovel].';
    await broker.copy({ [PLUGINS]: plugins, [`/etc/brokers/delivered${PLUGINS}`]: plugins });
    await run(`${BIN}/rabbitmq-eval`, `rabbit_plugins:ensure("${PLUGINS}").`);
  });
  afterAll(() => broker.remove());

  it('a shovel from an exchange misses nothing while it gets its queue, or while it is down', async () => {
    const declareEnds = (cluster: RabbitMqCluster): void => {
      cluster.addExchange('news', { type: 'topic' });
      cluster.addQueue('archive');
    };
    const linked = define((cluster) => {
      declareEnds(cluster);
      cluster.addShovel('news', { source: { exchange: 'news' }, destination: { queue: 'archive' } });
    });
    await deploy('cluster', define(declareEnds));
    // As earlier releases have rendered it.
    const source = { 'src-uri': 'amqp://', 'src-exchange': 'news', 'src-exchange-key': '#' };
    await call('PUT', 'parameters/shovel/%2F/news', {
      value: { ...source, 'dest-uri': 'amqp://', 'dest-queue': 'archive' },
    });
    await awaitBinding('%2F', 'news');
    const upgrade = deploy('cluster', linked);
    let sent = 0;
    while ((await Promise.race([upgrade, pause(10)])) === undefined) await publish('news', String(sent++));
    await call('DELETE', 'parameters/shovel/%2F/news');
    for (const end = sent + 10; sent < end;) await publish('news', String(sent++));
    await deploy('cluster', linked);
    expect(await receive('archive', sent)).toBe(sent);
  });

  it('a federation link and a shovel keep what a full queue rejects', async () => {
    const document = define((cluster) => {
      const far = cluster.addVhost('far');
      far.addExchange('events', { type: 'fanout' });
      cluster.addQueue('copies', { maxLength: 1 }).bindTo(cluster.addExchange('events', { type: 'fanout' }));
      cluster.addUpstream('far', { endpoint: LinkEndpoint.local('far') });
      cluster.addPolicy('federated', { pattern: '^events$', definition: { 'federation-upstream': 'far' } });
      cluster.addQueue('outbox');
      cluster.addQueue('inbox', { maxLength: 1 });
      cluster.addShovel('outbox', { source: { queue: 'outbox' }, destination: { queue: 'inbox' } });
    });
    await deploy('cluster', document);
    await awaitBinding('far', 'events');
    for (const payload of 'abcdefgh') {
      await publish('events', payload, '', 'far');
      await publish('amq.default', payload, 'outbox');
    }
    // Each link tries hundreds of times in a second.
    await pause(5000);
    expect([await receive('copies', 8), await receive('inbox', 8)]).toEqual([8, 8]);
  });

  it("the manual's conversion of a queue deletes its temporary queue only when that is empty", async () => {
    const [moveOut = '', deleteOld = '', moveBack = '', deleteTemporary = ''] = readBlocks(
      'docs/rabbitmq.md',
      'Declare queues and users',
      'Change the default queue type',
      'sh',
    );
    const declare = (type: string): Promise<unknown> =>
      call('PUT', 'queues/%2F/jobs', { durable: true, arguments: { 'x-queue-type': type } });
    await declare('classic');
    for (const payload of 'abc') await publish('amq.default', payload, 'jobs');
    expect([await runManual(moveOut), await runManual(deleteOld)]).toEqual(['', '']);
    await declare('quorum');
    expect(await runManual(deleteTemporary)).toContain('badmatch');
    expect([await runManual(moveBack), await runManual(deleteTemporary)]).toEqual(['', '']);
    expect(await receive('jobs', 3)).toBe(3);
    for (const path of ['queues/%2F/jobs.moving', 'parameters/shovel/%2F/convert-jobs'])
      expect((await broker.api('GET', path)).status).toBe(404);
  });
});
