import { App, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../../../lib';
import { certificateFor } from '../../../rabbitmq/certificates';
import { Extra } from './misspelt';

type Group<Made = Construct> = new (scope: Construct, id: string, props: never) => Made;

const password = brokers.Secret.fromKms('password');
const login = { user: 'app', password };

function create<Made>(Class: Group<Made>, extra: Extra): Made {
  const stack = new TerraformStack(new App(), 'stack');
  const platform = new brokers.DockerPlatform(stack, 'docker');
  return new Class(stack, 'it', { platform, ...extra } as never);
}

function refusal(name: string, replacement: string): string {
  return `there is no such option, got "${name}": move its value to ${replacement}`;
}

describe.each<[string, string, Group, unknown]>([
  ['nodes', 'hosts', brokers.RabbitMqCluster, 5],
  ['nodes', 'hosts', brokers.Warren, 2],
  ['erlangCookie', 'innerPassword', brokers.RabbitMqCluster, password],
  ['erlangCookie', 'innerPassword', brokers.Warren, password],
  ['extraConfiguration', 'extraLines', brokers.RabbitMqCluster, []],
  ['brokerProperties', 'settings', brokers.KafkaCluster, {}],
  ['brokerProperties', 'settings', brokers.RocketMqCluster, {}],
  ['extraBrokerLines', 'extraLines', brokers.RocketMqCluster, []],
  ['administratorPassword', 'administrator.password', brokers.RocketMqCluster, password],
  ['properties', 'settings', brokers.ZooKeeperEnsemble, {}],
  ['extraGlobalLines', 'extraLines.global', brokers.HaproxyPair, []],
  ['extraDefaultsLines', 'extraLines.defaults', brokers.HaproxyPair, []],
])('the deleted option %s (%#)', (name, replacement, Class, value) => {
  it('is refused with its replacement', () => {
    expect(() => create(Class, { [name]: value })).toThrow(refusal(name, replacement));
  });

  it('is refused from a subclass too', () => {
    class Own extends Class {}
    expect(() => create(Own, { team: 'orders', [name]: value })).toThrow(refusal(name, replacement));
  });
});

it('a subclass may use the name of a deleted option where its replacement does not exist', () => {
  class Own extends brokers.DockerPlatform {}
  const props = { networkName: 'shop', nodes: 3 };
  expect(new Own(new TerraformStack(new App(), 'stack'), 'docker', props).networkName).toBe('shop');
});

it('allowPlaintext is refused with its replacement', () => {
  const tls = { ...certificateFor('zk'), allowPlaintext: true };
  expect(() => create(brokers.ZooKeeperEnsemble, { tls })).toThrow(
    refusal('tls.allowPlaintext', 'tls.plain'),
  );
});

it.each<[string, string, (extra: Extra) => unknown]>([
  ['Secret.fromKms', '', (extra) => brokers.Secret.fromKms('name', extra)],
  ['Secret.fromOosParameter', '', (extra) => brokers.Secret.fromOosParameter('name', extra)],
  ['Notify.webhook', '', (extra) => brokers.Notify.webhook({ url: password, ...extra })],
  ['Notify.email', '', (extra) => brokers.Notify.email(extra as never)],
  [
    'a link to an address',
    'tls.',
    (tls) => brokers.LinkEndpoint.address('mq', { ...login, tls: tls as never }),
  ],
  [
    'a link to a cluster',
    'tls.',
    (tls) => {
      const cluster = create(brokers.RabbitMqCluster, {
        tls: { ...certificateFor('mq'), serverName: 'mq' },
      });
      return brokers.LinkEndpoint.cluster(cluster, { ...login, tls });
    },
  ],
  [
    'an existing cluster',
    'management.',
    (extra) =>
      brokers.RabbitMqCluster.fromAttributes(new TerraformStack(new App(), 'stack'), 'old', {
        version: brokers.RabbitMqVersion.V4_3,
        nodes: ['10.0.0.1'],
        management: { ...login, ...extra },
      }),
  ],
])('certificateAuthority of %s is refused with its replacement', (_, within, take) => {
  expect(() => take({ certificateAuthority: certificateFor('ca').certificate })).toThrow(
    refusal(`${within}certificateAuthority`, `${within}authority`),
  );
});
