import { givenProperties, GivenProperty } from '../../../lib/core/config/given-properties';
import { BrokerConfig, renderBrokerConf } from '../../../lib/rocketmq/config/broker-conf';
import { renderNameServerConf } from '../../../lib/rocketmq/config/name-server-conf';
import { renderProxyJson, RocketMqProxyConfig } from '../../../lib/rocketmq/config/proxy-json';

const SUBJECT = 'cluster';
const NAME_SERVERS = ['10.0.0.11:9876', '10.0.0.12:9876', '10.0.0.13:9876'];
const BROKER: BrokerConfig = {
  cluster: 'mq',
  group: 'broker-a',
  address: '10.0.0.11',
  port: 10_911,
  nameServers: NAME_SERVERS,
  flushes: false,
  replication: { acknowledging: 1, controllers: ['10.0.0.11:9878', '10.0.0.12:9878', '10.0.0.13:9878'] },
  directory: '/var/lib/rocketmq/store',
  retentionHours: 48,
};
const PROXY: RocketMqProxyConfig = {
  cluster: 'mq',
  address: '10.0.0.11',
  nameServers: NAME_SERVERS,
  grpcPort: 8081,
  remotingPort: 8080,
};

function lines(...extra: string[]): readonly GivenProperty[] {
  return givenProperties(SUBJECT, 'settings', {}, extra);
}

describe('the configuration of RocketMQ', () => {
  it.each<[string, string]>([
    ['broker.conf', renderBrokerConf(SUBJECT, BROKER)],
    [
      'broker-sync.conf',
      renderBrokerConf(SUBJECT, {
        ...BROKER,
        replication: { id: 0, copies: 2, acknowledging: 2, slaveActingMaster: true },
        given: lines('maxMessageSize=2097152'),
      }),
    ],
    [
      'name-server.conf',
      renderNameServerConf(SUBJECT, {
        port: 9876,
        controller: {
          peers: { 'mq-1': '10.0.0.11:9878', 'mq-2': '10.0.0.12:9878', 'mq-3': '10.0.0.13:9878' },
          self: 'mq-1',
          directory: '/var/lib/rocketmq/controller',
        },
      }),
    ],
    ['proxy.json', renderProxyJson(SUBJECT, PROXY)],
  ])('is rendered as %s', async (name, text) => {
    await expect(text).toMatchFileSnapshot(`../../golden/rocketmq/${name}`);
  });

  it('rewrites a delayed message before its first copy is deleted', () => {
    const windowOf = (config: Partial<BrokerConfig>): readonly string[] =>
      renderBrokerConf(SUBJECT, { ...BROKER, ...config }).match(/^timerRollWindowSlot=.*$/gm) ?? [];
    expect(windowOf({ retentionHours: 1 })).toEqual(['timerRollWindowSlot=1800']);
    expect(windowOf({ retentionHours: 500 })).toEqual(['timerRollWindowSlot=172800']);
    expect(windowOf({ given: lines('timerRollWindowSlot=600') })).toEqual(['timerRollWindowSlot=600']);
  });

  it('adds properties to that of a proxy, numbers and booleans as such', () => {
    const given = lines(
      'maxDelayTimeMills=259200000',
      'traceOn=true',
      'metricsLabel=a:1,b:x=y',
      'regionId=07',
    );
    expect(JSON.parse(renderProxyJson(SUBJECT, { ...PROXY, given }))).toMatchObject({
      maxDelayTimeMills: 259_200_000,
      traceOn: true,
      regionId: '07',
      metricsLabel: 'a:1,b:x=y',
    });
  });

  it.each([
    ['grpcServerPort=1', 'extra line must not contradict "grpcServerPort=8081"'],
    ['remotingAccessAddr=mq.example.com', 'use sendRemotingClientsTo'],
  ])('rejects the extra line %s of a proxy', (line, message) => {
    expect(() => renderProxyJson(SUBJECT, { ...PROXY, given: lines(line) })).toThrow(message);
  });

  it.each([
    ['listenPort=1', 'extra line must not contradict "listenPort=10911"'],
    ['regionId=a\\', 'extra line must not end with a backslash'],
    ['fileReservedTime=1', 'use retentionHours'],
    ['flush disk', 'extra line must be a property, got "flush disk": write name=value'],
  ])('rejects the extra line %s', (line, message) => {
    expect(() => renderBrokerConf(SUBJECT, { ...BROKER, given: lines(line) })).toThrow(message);
  });
});
