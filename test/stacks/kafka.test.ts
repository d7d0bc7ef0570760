import { App } from 'cdktf';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { drawStack } from '../../lib/diagram';
import { parseSettings } from '../../lib/environments/settings/settings';
import { load } from '../../scripts/load';
import { checkAgainstSchema, checkValues } from '../../simulator/lib';
import { createApp } from '../../stacks/app';
import { KafkaStack } from '../../stacks/kafka';
import { ProdStack } from '../../stacks/prod';
import { FEWEST, NETWORK, oneCluster } from './fewest-settings';
import { all, identitiesOf, openPorts, Synthesised, synthesised } from './synthesised';

const FRONT_ENDS = ['slb', 'nlb', 'haproxy-keepalived', 'none'] as const;

function stackOf(keys: object = {}, top: object = {}): ProdStack {
  const entry = { topics: { orders: {} }, users: { app: {} }, ...keys };
  const settings = { ...NETWORK, ...oneCluster('kafka', entry), ...top };
  return new ProdStack(new App(), 'log', parseSettings('test', settings));
}

const prod = (keys?: object, top?: object): Synthesised => synthesised(stackOf(keys, top));
const bootstrapOf = ({ output }: Synthesised): string => String(output['kafka_bootstrap_servers']?.value);

/** Lists the addresses that the brokers advertise to clients that connect through a load balancer. */
function advertised(stack: Synthesised): string[] {
  return [...new Set(JSON.stringify(stack).match(/(?<=FORWARDED:\/\/)[^:]+:1909\d/g))];
}

describe('the stack kafka', () => {
  it('has three brokers on Docker, and prints no password', () => {
    const stack = createApp({}).node.findChild('kafka');
    assert(stack instanceof KafkaStack);
    const { output } = synthesised(stack);
    expect(stack.cluster.nodes.map(({ name }) => name)).toEqual(['kafka-1', 'kafka-2', 'kafka-3']);
    expect(output['bootstrap_servers']?.value).toMatch(/^(172\.29\.11\.\d+:9092,?){3}$/);
    expect(Object.keys(output).filter((name) => output[name]?.sensitive)).toEqual([
      'administrator_password',
      'app_password',
    ]);
  });

  it('is replaced by an environment of that name, which needs no image of Kafka', async () => {
    const { productsOf } = await load<{ productsOf: (words: string[], folder: string) => string[] }>(
      'images',
    );
    const folder = mkdtempSync(join(tmpdir(), 'kafka-environment-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    expect(productsOf(['deploy', 'kafka'], folder)).toEqual(['kafka']);
    writeFileSync(join(folder, 'kafka.yaml'), JSON.stringify(FEWEST));
    expect(createApp({}, folder).node.findChild('kafka')).toBeInstanceOf(ProdStack);
    expect(productsOf(['deploy', 'kafka'], folder)).toEqual([]);
  });
});

describe.each(FRONT_ENDS)('Kafka with the front end %s', (frontEnd) => {
  const secrets = frontEnd === 'nlb' ? 'kms' : 'generated';

  it(`and secrets ${secrets} is accepted by the provider`, () => {
    const stack = prod({ frontEnd }, { secrets, ramRole: 'brokers' });
    expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
    expect(
      all(stack, 'alicloud_instance')
        .map((machine) => machine['host_name'])
        .sort(),
    ).toEqual([
      ...[1, 2, 3].map((number) => `log-kafka-${number}`),
      ...(frontEnd === 'haproxy-keepalived' ? ['log-kafka-proxy-1', 'log-kafka-proxy-2'] : []),
    ]);
    const password = secrets === 'generated' ? 'kafka_user_app_password' : 'kafka_user_app_password_is_in';
    expect(stack.output).toHaveProperty(password);
    expect(stack.output[password]?.sensitive ?? false).toBe(secrets === 'generated');
  });

  it('keeps every resource and address when it gets another host', () => {
    const [three = [], four = []] = [3, 4].map((hosts) =>
      identitiesOf(prod({ frontEnd, hosts }, { dnsZone: 'log.internal' })),
    );
    expect(three.filter((name) => !four.includes(name))).toEqual([]);
    expect(four.filter((name) => !three.includes(name) && !/kafka-4|broker-4|19094/.test(name))).toEqual([]);
  });
});

describe('clients of Kafka', () => {
  it.each([
    ['slb', {}, /^10\.0\.0\.\d+$/],
    ['nlb', {}, /^\$\{alicloud_nlb_load_balancer\..*\.dns_name\}$/],
    ['nlb', { dnsZone: 'log.internal' }, /^kafka\.log\.internal$/],
  ])('reach each broker at its own port of %s with %j', (frontEnd, more, host) => {
    const stack = prod({ frontEnd }, more);
    const servers = bootstrapOf(stack).split(',');
    expect(servers.map((server) => server.split(':'))).toEqual(
      ['19091', '19092', '19093'].map((port): unknown[] => [expect.stringMatching(host), port]),
    );
    expect(advertised(stack)).toEqual(expect.arrayContaining(servers));
    expect(openPorts(stack, 'log-kafka')).toEqual(['19091/19091', '19092/19092', '19093/19093']);
  });

  it.each([
    ['haproxy-keepalived', 1],
    ['none', 3],
  ])('reach the brokers themselves with %s', (frontEnd, servers) => {
    const stack = prod({ frontEnd });
    expect(bootstrapOf(stack).match(/[\d.]+:9092/g)).toHaveLength(servers);
    expect(advertised(stack)).toEqual([]);
    expect(openPorts(stack, 'log-kafka')).toEqual(['9092/9092']);
  });

  it('are drawn at the load balancer alone', async () => {
    const diagram = await drawStack(stackOf({ frontEnd: 'slb' }));
    expect(diagram.match(/>clients</g)).toHaveLength(1);
    expect(diagram).not.toMatch(/>1909\d</);
  });

  it('find the hosts in private DNS without a front end', () => {
    const records = all(prod({ frontEnd: 'none' }, { dnsZone: 'log.internal' }), 'alicloud_pvtz_zone_record');
    expect(records.map((record) => record['rr'])).toEqual(['log-kafka-1', 'log-kafka-2', 'log-kafka-3']);
  });
});

describe('settings of Kafka', () => {
  it('can turn off the pause of an isolated broker', () => {
    expect(JSON.stringify(prod({ pauseWhenIsolated: false }))).toMatch(/pauseWhenIsolated\\+": false/);
  });

  it.each<[keys: object, text: string | RegExp, top?: object]>([
    [{}, 'registry.example.com/brokers/kafka:4.4'],
    [{ version: '4.3' }, 'registry.example.com/brokers/kafka:4.3.2', { images: { kafka: 'kafka:4.3.2' } }],
    [{ metadataVersion: '4.3' }, /metadataVersion[\\": ]+4\.3/],
    [{ rebalance: true }, /rebalance[\\": ]+true/],
    [{ timeouts: 'fast' }, '"broker.session.timeout.ms":"2500"'],
    [{ settings: { 'delete.topic.enable': false } }, '"delete.topic.enable":"false"'],
    [{ topics: { orders: { config: { 'retention.ms': -1 } } } }, /retention\.ms[\\": ]+-1/],
    [{ memoryMiB: 3000 }, /HEAP_MIB\W+1500/],
  ])('%j reach the machines', (keys, text, top = {}) => {
    expect(JSON.stringify(prod(keys, top))).toMatch(text);
  });

  it.each<[keys: object, problem: string | RegExp, top?: object]>([
    [{ queues: { orders: {} } }, 'clusters.kafka.queues: is not a known setting'],
    [{ users: { app: { produce: ['ordres'] } } }, /users\.app\.produce.*got ordres/],
    [{ topics: { orders: { retention: 1 } } }, 'topics.orders.retention: is not a known setting'],
    [{ product: 'rocketmq', timeouts: 'fast' }, 'timeouts: is not a known setting'],
    [{ groups: 2 }, 'groups: is not a known setting'],
    [{ product: 'rocketmq', rebalance: true }, 'rebalance: is not a known setting'],
    [{ product: 'rocketmq', frontEnd: 'none' }, 'got none: only RocketMQ needs a front end'],
    [{ metadataVersion: 4.4 }, 'metadataVersion: must be a string, got 4.4: put it in quotes'],
    [{}, "got 4.4 for kafka:4.3: set version to '4.3'", { images: { kafka: 'kafka:4.3' } }],
    [{ version: '3.9' }, /got "?3\.9/, { images: { kafka: 'kafka:3.9' } }],
    [{ hosts: 2 }, /hosts must be .*got 2/],
    [{ topics: { 'two words': {} } }, /got "two words"/],
    [{ memoryMiB: 8000 }, /log-kafka-1 gives its services \d+ MiB of memory/],
  ])('%j are rejected', (keys, problem, top = {}) => {
    expect(() => prod(keys, top)).toThrow(problem);
  });
});
