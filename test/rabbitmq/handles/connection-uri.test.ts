import { TerraformOutput, TerraformStack, Testing } from 'cdktf';
import {
  ConnectionUriOptions,
  IAmqpFrontEnd,
  RabbitMqCluster,
  RabbitMqTls,
  Secret,
  ServedTls,
  User,
} from '../../../lib';
import { errorOf } from '../../error-of';
import { certificateFor } from '../certificates';
import { oneNode } from './declared';

const FRONT: IAmqpFrontEnd = { endpoint: (name) => (name === 'amqp' ? '10.0.0.1:5672' : '10.0.0.1:5671') };
const PASSWORD = '${replace(urlencode(sensitive(var.password)), "+", "%20")}';
const certificate = { ...certificateFor('mq'), serverName: 'mq' };

function service(cluster: RabbitMqCluster): User {
  return cluster.addUser('a b', { password: Secret.fromVariable(cluster, 'password') });
}

function valueOf(cluster: RabbitMqCluster, value: string): unknown {
  const stack = TerraformStack.of(cluster);
  new TerraformOutput(stack, 'uri', { value, sensitive: true });
  return (JSON.parse(Testing.synth(stack, true)) as { output: { uri: { value: unknown } } }).output.uri.value;
}

describe('connectionUri', () => {
  it('is sensitive, and has the vhost of a later grant and no query', () => {
    const cluster = oneNode({ heartbeatSeconds: 20 });
    const user = service(cluster);
    const uri = user.connectionUri(FRONT);
    cluster.addVhost('shop/"eu"').addQueue('orders').grantConsume(user);
    expect(valueOf(cluster, uri)).toContain(
      `\${sensitive("amqp://a%20b:${PASSWORD}@10.0.0.1:5672/shop%2F%22eu%22")}`,
    );
  });

  const served = (only: boolean): ServedTls => ({ amqpPort: 5671, only, clientCertificates: 'none' });
  it.each<[string, IAmqpFrontEnd | string | undefined, ConnectionUriOptions, ServedTls | undefined]>([
    ['amqp://.*@172.29.0.\\d+:5672/%2F', undefined, {}, undefined],
    ['amqps://.*@172.29.0.\\d+:5671/', undefined, {}, served(false)],
    ['amqp://.*@172.29.0.\\d+:5672/', undefined, { tls: false }, served(false)],
    ['amqp://.*:5672/', FRONT, {}, served(false)],
    ['amqps://.*:5672/', FRONT, {}, served(true)],
    ['amqps://.*:5671/', FRONT, { listener: 'amqps' }, served(false)],
    ['amqps://.*:5672/', { ...FRONT, listenerTls: () => served(false) }, {}, undefined],
    ['amqp://.*:5672/', { ...FRONT, listenerTls: () => undefined }, {}, served(true)],
    [
      'amqps://.*@mq.example.com:443/%2F\\?heartbeat=0',
      'mq.example.com:443',
      { tls: true, heartbeatSeconds: 0 },
      undefined,
    ],
  ])('matches %s', (expected, front, options, tls) => {
    const cluster = oneNode();
    const user = service(cluster);
    cluster.addQueue('orders').grantConsume(user);
    Object.defineProperty(cluster, 'tls', { value: tls, configurable: true });
    const uri = user.connectionUri(front, options);
    Object.defineProperty(cluster, 'tls', { value: undefined });
    expect(valueOf(cluster, uri)).toMatch(new RegExp(expected));
  });

  it('logs a passwordless user in by its certificate', () => {
    const cluster = oneNode();
    const user = cluster.addUser('CN=7', { passwordless: true, permissions: [{ read: '.*' }] });
    expect(() => user.connectionUri(FRONT)).toThrow('a passwordless user must log in over TLS');
    expect(valueOf(cluster, user.connectionUri('mq:5671'))).toContain(
      '"amqps://mq:5671/%2F?auth_mechanism=external"',
    );
  });

  it('rejects a login by a certificate that no broker would see', () => {
    const device = (options: Partial<RabbitMqTls>): User =>
      oneNode({ tls: { ...certificate, ...options } }).addUser('device', { passwordless: true });
    const asked = device({ clientAuthority: certificate.authority });
    expect(() => asked.connectionUri({ ...FRONT, listenerTls: () => ({ ended: false }) })).not.toThrow();
    expect(errorOf(() => asked.connectionUri({ ...FRONT, listenerTls: () => ({ ended: true }) }))).toContain(
      'got listener amqp, which terminates TLS',
    );
    expect(errorOf(() => device({}).connectionUri())).toContain('but the brokers do not ask for one');
  });

  it.each([
    [true, {}, /got true for 172\.29\.0\.\d+:5672, which has no TLS/],
    [false, { tls: { ...certificate, plain: false } }, /got false for .*:5671, which accepts only TLS/],
  ])('rejects tls: %s for a broker that has only the other kind of port', (tls, options, message) => {
    expect(errorOf(() => service(oneNode(options)).connectionUri(undefined, { tls }))).toMatch(message);
  });

  it.each([
    [[], {}, 'needs permissions in vhost "/", got none'],
    [['a', 'b'], {}, 'got permissions in "a", "b": choose one with the option vhost'],
    [['a'], { vhost: 'b' }, 'needs permissions in vhost "b"'],
  ])('is rejected at synth with permissions in %j and %j', (vhosts, options, message) => {
    const cluster = oneNode();
    const user = service(cluster);
    for (const vhost of vhosts) cluster.addVhost(vhost).addQueue('q').grantConsume(user);
    expect(() => valueOf(cluster, user.connectionUri(FRONT, options))).toThrow(message);
  });

  it.each([
    ['mq', {}, 'the front end must be a HaproxyPair, a load balancer or "host:port"'],
    [{ endpoint: 'mq:1' }, {}, 'the front end must be'],
    [undefined, { listener: 'amqp' }, 'listener needs a front end'],
    [FRONT, { heartbeatSeconds: -1 }, 'heartbeatSeconds must be'],
    [FRONT, { vhosts: 'a' }, 'did you mean vhost?'],
  ])('rejects %j with %j', (front, options, message) => {
    expect(() => service(oneNode()).connectionUri(front as never, options as never)).toThrow(message);
  });
});
