import { App } from 'cdktf';
import { parse } from 'yaml';
import { needsCredentials } from '../../../lib/alicloud/provider/missing-credentials';
import { parseSettings, parseSitesSettings } from '../../../lib/environments';
import { ProdStack } from '../../../stacks/prod';
import { codeOf, sectionsOf } from '../../docs/repository';
import { errorOf } from '../../error-of';
import { destroyPool } from '../../machine/agent/folder-machines';
import { FEWEST } from '../../stacks/fewest-settings';
import { Synthesised, synthesised } from '../../stacks/synthesised';

const ADDRESSES = [11, 12, 13, 14, 15, 16].map((last) => `10.0.0.${last}`);
const SERVERS = {
  machines: ADDRESSES.map((address) => `ops@${address}`),
  clients: ['10.0.0.0/16'],
  clusters: { locks: { product: 'zookeeper' } },
};
const PAIR = { frontEnd: 'haproxy-keepalived' };

function built(settings: object): Synthesised {
  const stack = new ProdStack(new App(), 'prod', parseSettings('prod.yaml', { ...SERVERS, ...settings }));
  expect(needsCredentials(stack)).toBe(false);
  return synthesised(stack);
}

describe('an environment with machines', () => {
  it("runs the manual's example without a provider", () => {
    const example = codeOf(sectionsOf('docs/environments.md').get('Your own servers') ?? '').find(
      ({ language }) => language === 'yaml',
    );
    const stack = built(parse(example?.text ?? '') as object);
    expect(stack).not.toHaveProperty('provider');
    expect(Object.keys(stack.resource)).toEqual(['terraform_data']);
    expect(stack.output['rabbitmq_amqp_endpoint']?.value).toBe('10.0.0.100:6672');
    expect(stack.output['carts_primary_address']?.value).toBe('10.0.0.11:7379,10.0.0.12:7379');
    expect(stack.output['monitoring_url']?.value).toContain('10.0.0.13');
  });

  it.each([
    { product: 'rabbitmq' },
    { product: 'rabbitmq', warren: true },
    { product: 'rabbitmq', hosts: 1 },
    { product: 'rocketmq' },
    { product: 'kafka' },
    { product: 'valkey' },
  ])('runs %j alone behind a pair', (keys) => {
    const mq = { ...keys, ...PAIR, floatingAddress: '10.0.0.100' };
    const { output } = built({ clusters: { mq }, operators: ['10.9.0.0/24'] });
    expect(output['mq_statistics_url']?.value).toContain('10.0.0.100');
  });

  it('runs RabbitMQ without a front end, for clients that list all hosts', () => {
    const stack = built({ clusters: { mq: { product: 'rabbitmq', plugins: ['rabbitmq_mqtt'] } } });
    expect(stack.output['mq_amqp_endpoint']?.value).toBe('10.0.0.11:5672,10.0.0.12:5672,10.0.0.13:5672');
    expect(() => built({ clusters: { mq: { product: 'rabbitmq', warren: true } } })).toThrow(
      'frontEnd: must be haproxy-keepalived for a warren, got none',
    );
  });

  it("passes on the CPU limit, Erlang's flags and the name of Valkey's primary", () => {
    const stack = built({
      clusters: {
        mq: { product: 'rabbitmq', cpus: 1.5, erlangFlags: '+S 2:2' },
        carts: { product: 'valkey', primaryName: 'myMaster' },
      },
    });
    expect(stack.output['carts_primary_name']?.value).toBe('myMaster');
    for (const text of ['+S 2:2', '"sentinel monitor":"myMaster '])
      expect(JSON.stringify(stack)).toContain(text);
    expect(JSON.stringify(stack)).toMatch(/cpus\W+1\.5/);
  });

  it('runs all products with their pairs, whatever their order', () => {
    const clusters = Object.entries({
      ...Object.fromEntries(
        ['rabbitmq', 'rocketmq', 'kafka', 'valkey'].map((product) => [product, { product, ...PAIR }]),
      ),
      servers: { product: 'zookeeper' },
      second: { product: 'valkey', ...PAIR, addresses: ADDRESSES.slice(3) },
    });
    const { output } = built({ clusters: Object.fromEntries(clusters), monitoring: {} });
    expect(output['second_primary_address']?.value).toBe('10.0.0.14:7379,10.0.0.15:7379');
    expect(built({ clusters: Object.fromEntries(clusters.reverse()), monitoring: {} }).output).toEqual(
      output,
    );
  });

  it.each<[object, string]>([
    [{ region: 'cn-hangzhou' }, 'region: applies only to Alibaba Cloud'],
    [{ clusters: { a: { product: 'valkey', slot: 1 } } }, 'clusters.a.slot: applies only to Alibaba Cloud'],
    [{ monitoring: { cloudMonitor: {} } }, 'monitoring.cloudMonitor: applies only to Alibaba Cloud'],
    [{ backup: { to: { kind: 'oss', bucket: 'acme' } } }, 'must be s3 or folder with machines'],
    [
      { clusters: { a: { product: 'rabbitmq', frontEnd: 'slb' } } },
      'clusters.a.frontEnd: must be haproxy-keepalived or none, got slb',
    ],
    [
      { clusters: { a: { product: 'valkey', floatingAddress: '10.0.0.9' } } },
      'clusters.a.floatingAddress: needs the frontEnd',
    ],
    [{ machines: 3 }, 'machines: must be a list of SSH destinations'],
    [{ machines: [] }, 'machines: must name at least one'],
    [{ ...FEWEST, machines: undefined, openPorts: true }, 'openPorts: has no effect without machines'],
  ])('rejects %j', (settings, words) => {
    expect(() => built(settings)).toThrow(words);
  });

  it('rejects a password without repeating it', () => {
    const rejection = errorOf(() => built({ machines: [{ login: 'ops@10.0.0.11', password: 'sesame' }] }));
    expect(rejection).toContain('machines.0');
    expect(rejection).not.toContain('sesame');
  });

  it('has no sites', () => {
    const settings = { ...SERVERS, sites: { near: {}, far: {} } };
    expect(() => parseSitesSettings('prod.yaml', settings)).toThrow('sites works only on Alibaba Cloud');
  });
});

it.each([
  [{}, 3],
  [{ removalPolicy: 'retain' }, 3],
  [{ removalPolicy: 'delete' }, 0],
] as const)('a destroy with %j leaves the data on %i servers', async (policy, withData) => {
  const left = await destroyPool(
    (app) => new ProdStack(app, 'prod', parseSettings('prod.yaml', { ...SERVERS, ...policy })),
  );
  expect(left).toEqual({ withPrograms: 0, withData });
});
