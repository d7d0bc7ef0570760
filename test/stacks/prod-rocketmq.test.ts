import { App } from 'cdktf';
import { parseEnv } from 'node:util';
import { parseSettings } from '../../lib/environments/settings/settings';
import { checkAgainstSchema, checkValues } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { listDeliveredTexts } from '../rollout/requests';
import { NETWORK, oneCluster } from './fewest-settings';
import { Synthesised, synthesised } from './synthesised';

function stackOf(keys: object = {}, top: object = {}): ProdStack {
  const entry = { topics: { orders: {} }, users: { app: {} }, ...keys };
  const settings = { ...NETWORK, ...oneCluster('rocketmq', entry), ...top };
  return new ProdStack(new App(), 'mq', parseSettings('test', settings));
}

const prod = (keys?: object, top?: object): Synthesised => synthesised(stackOf(keys, top));

const readFiles = (keys: object, name: string): readonly string[] => listDeliveredTexts(stackOf(keys), name);

const MACHINES = { slb: 3, nlb: 3, 'haproxy-keepalived': 5 } as const;

describe.each(['slb', 'nlb', 'haproxy-keepalived'] as const)('RocketMQ behind %s', (frontEnd) => {
  it.each(['generated', 'kms', 'oos'])('with secrets %s is accepted by the provider', (secrets) => {
    const stack = prod({ frontEnd }, { secrets, ramRole: 'brokers' });
    expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
    const machines = Object.values(stack.resource['alicloud_instance'] ?? {});
    expect(machines).toHaveLength(MACHINES[frontEnd]);
    expect(machines.map((machine) => machine['host_name'])).toEqual(
      expect.arrayContaining(['mq-rocketmq-1', 'mq-rocketmq-2', 'mq-rocketmq-3']),
    );
    expect(stack.output['rocketmq_grpc_endpoint']?.value).toMatch(/:8081$/);
    expect(stack.output['rocketmq_remoting_endpoint']?.value).toMatch(/:8080$/);
    const password =
      secrets === 'generated' ? 'rocketmq_user_app_password' : 'rocketmq_user_app_password_is_in';
    expect(stack.output).toHaveProperty(password);
    expect(stack.output[password]?.sensitive ?? false).toBe(secrets === 'generated');
  });
});

it('lets clients of the remoting protocol come back to a pair alone, as nobody else reaches the proxies behind it', () => {
  const told = (frontEnd: string): string[] =>
    readFiles({ frontEnd }, 'proxy.json').map(
      (text) => (JSON.parse(text) as { remotingAccessAddr: string }).remotingAccessAddr,
    );
  const pair = prod({ frontEnd: 'haproxy-keepalived' }).output['rocketmq_remoting_endpoint']?.value;
  expect(new Set(told('haproxy-keepalived'))).toEqual(new Set([String(pair).replace(/:8080$/, '')]));
  expect(new Set(told('slb')).size).toBe(3);
});

it.each(['nlb', 'haproxy-keepalived'])('moves every use of the remoting port behind %s', (frontEnd) => {
  const stack = prod({ frontEnd, remotingPort: 21_180 });
  expect(stack.output['rocketmq_remoting_endpoint']?.value).toMatch(/:21180$/);
  expect(JSON.stringify(stack)).not.toMatch(/\b8080\b/);
});

it('sends remoting clients to one proxy behind a pair, because each proxy assigns queues independently', () => {
  const [config = ''] = readFiles({ frontEnd: 'haproxy-keepalived' }, 'haproxy.cfg');
  const findBalance = (listener: string): string | undefined =>
    config
      .split('\n\n')
      .find((section) => section.split('\n')[0]?.endsWith(` ${listener}`) && section.includes('balance'));
  expect(findBalance('grpc')).toContain('balance leastconn');
  expect(findBalance('remoting')).toContain('balance first');
});

it('has its groups and its replication as they are set', () => {
  const listValues = (keys: object, name: string): ReadonlySet<string | undefined> =>
    new Set(readFiles(keys, 'broker.conf').map((text) => parseEnv(text)[name]));
  expect(listValues({}, 'brokerName')).toEqual(new Set(['broker-a', 'broker-b']));
  expect(listValues({ groups: 3 }, 'brokerName')).toEqual(new Set(['broker-a', 'broker-b', 'broker-c']));
  expect(() => prod({ hosts: 2 })).toThrow("use 3, or replication 'sync' or 'async'");
  expect(listValues({ hosts: 2, replication: 'async' }, 'brokerRole')).toEqual(
    new Set(['ASYNC_MASTER', 'SLAVE']),
  );
});

it.each([
  [{}, {}],
  [{ groups: 6 }, {}],
  [{}, { secrets: 'kms', ramRole: 'brokers' }],
])('fits into the user data without a roll-out, with %j and %j', (keys, top) => {
  expect(prod(keys, { ...top, rollOut: false }).resource).toHaveProperty('alicloud_instance');
});

it('is rejected where the machine has less memory than its servers are given', () => {
  expect(() => prod({ memoryMiB: 8000, groups: 3 })).toThrow(
    /mq-rocketmq-1 gives its services 24768 MiB of memory, but ecs\.g8i\.large has 8192: lower memoryMiB/,
  );
});
