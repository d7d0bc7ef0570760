import { TerraformStack, Testing } from 'cdktf';
import { DockerPlatform, HaproxyListener, RabbitMqCluster, RabbitMqClusterProps } from '../../lib';

type Options = Pick<RabbitMqClusterProps, 'settings' | 'advanced'>;

/** Returns whether a listener for `targetPort` sends the PROXY protocol to brokers that expect it for AMQP. */
function sends(targetPort: number, options: Options, asked: { proxyProtocol?: boolean } = {}): boolean {
  const stack = new TerraformStack(Testing.app(), 'local');
  const cluster = new RabbitMqCluster(stack, 'mq', {
    platform: new DockerPlatform(stack, 'docker', { subnet: '172.30.0.0/24' }),
    plugins: ['rabbitmq_web_mqtt', 'rabbitmq_stomp', 'rabbitmq_stream'],
    ...options,
  });
  cluster.expectProxyProtocol();
  const listener = HaproxyListener.amqp(cluster, {
    name: 'other',
    targetPort,
    heartbeatSeconds: 0,
    ...asked,
  });
  return listener.config().proxyProtocol ?? false;
}

describe('a listener in front of brokers that expect the PROXY protocol for AMQP', () => {
  it.each<[number, Options, boolean]>([
    [5672, {}, true],
    [1883, {}, false],
    [61_613, {}, false],
    [5552, {}, false],
    [1883, { settings: { 'mqtt.proxy_protocol': true } }, true],
    [1883, { settings: { 'mqtt.proxy_protocol': false } }, false],
    [1884, { settings: { 'mqtt.listeners.tcp.1': 1883, 'mqtt.listeners.tcp.2': 1884 } }, false],
    [61_613, { settings: { 'mqtt.proxy_protocol': true } }, false],
    [15_675, { settings: { 'web_mqtt.proxy_protocol': true } }, true],
    [1883, { advanced: { rabbitmq_mqtt: '{proxy_protocol, true}' } }, true],
  ])('sends it to port %d with %j: %s', (port, options, expected) => {
    expect(sends(port, options)).toBe(expected);
  });

  it('sends it on request, even if the code does not have the setting', () => {
    expect(sends(1883, {}, { proxyProtocol: true })).toBe(true);
  });
});
