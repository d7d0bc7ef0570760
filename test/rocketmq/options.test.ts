import { TerraformStack } from 'cdktf';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { agentService } from '../docker/agent-view';
import { platformOf, resourcesOf, stack } from '../docker/fixture';

function cluster(props: (password: Secret) => object = () => ({})): TerraformStack {
  const scope = stack();
  const images = Images.onEngine({ rocketmq: 'rocketmq:test' });
  const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images });
  new RocketMqCluster(scope, 'mq', { platform, ...props(Secret.generate(scope, 'own')) });
  return scope;
}

function json(scope: TerraformStack, host: string, service: string, file: string): unknown {
  const { delivered } = agentService(resourcesOf(scope), host, service);
  return JSON.parse(delivered[`/etc/brokers/delivered/etc/rocketmq/${file}`] ?? '');
}

describe('the address where clients reach a host', () => {
  it('is advertised only by the proxy of that host, also when the platform learns of it later', () => {
    const scope = cluster();
    platformOf(scope).advertisedAddresses.advertise('mq-2', 8080, { address: 'two.example.com', port: 8080 });
    expect(['mq-1', 'mq-2'].map((host) => json(scope, host, 'proxy', 'proxy.json'))).toMatchObject([
      { remotingAccessAddr: '172.29.0.11' },
      { remotingAccessAddr: 'two.example.com' },
    ]);
  });

  it.each([
    [{ address: 'mq', port: 9090 }, 'got 9090 as advertised port of mq-1: use 8080'],
    [{ address: 'mq', port: 0 }, 'mq-1: port must be a whole number from 1 to 65535, got 0'],
    [{ address: '', port: 8080 }, 'mq-1: address must be an address or a name'],
  ])('is rejected as %j', (endpoint, message) => {
    const scope = cluster();
    expect(() => {
      platformOf(scope).advertisedAddresses.advertise('mq-1', 8080, endpoint);
      resourcesOf(scope);
    }).toThrow(message);
  });

  it.each([
    ['mq2', 'did you mean mq-2?'],
    ['mq-1-proxy', 'use one of mq-1, mq-2, mq-3'],
  ])('is rejected at synth for the unknown host %s', (host, way) => {
    const scope = cluster();
    platformOf(scope).advertisedAddresses.advertise(host, 8080, { address: 'mq', port: 8080 });
    expect(() => resourcesOf(scope)).toThrow(
      `an advertised address must belong to a host of this platform, got "${host}": ${way}`,
    );
  });
});

describe('the options that all products have', () => {
  const lines = ['maxMessageSize=2097152'];

  it('reach the stack', () => {
    const resources = resourcesOf(
      cluster((password) => ({ administrator: { password }, extraLines: lines })),
    );
    expect(JSON.stringify(resources)).toContain('"maxMessageSize":"2097152"');
    expect(JSON.stringify(resources)).toContain('terraform_data.own.');
  });

  it('name the administrator', () => {
    const scope = cluster(() => ({ administrator: { name: 'operator' } }));
    expect(json(scope, 'mq-1', 'name-server', 'declared.json')).toMatchObject({
      users: [{ name: 'operator', kind: 'Super' }],
    });
  });
});
