import { problemsOf } from '../docs/compiler';

const IMPORTS = `import * as brokers from 'cdktf-brokers';
import * as alicloud from 'cdktf-brokers/alicloud';
import { Construct } from 'constructs';
declare const scope: Construct, platform: brokers.IPlatform;
`;

it.each(['Kafka', 'RocketMq'])(
  'the props of %s take a number as memoryMiB, and can be read as before',
  (product) => {
    const program = `type Props = brokers.${product}ClusterProps;
    const props: Props = { platform, memoryMiB: 2048 };
    new brokers.${product}Cluster(scope, 'mq', props);
    const memory: brokers.${product}Memory | undefined = props.memoryMiB;
    const more: Props = { platform, memoryMiB: { ...props.memoryMiB, broker: props.memoryMiB?.broker ?? 1 } };
    // @ts-expect-error
    const text: Props = { platform, memoryMiB: '2048' };
    // @ts-expect-error
    const misspelt: Props = { platform, memoryMiB: { brokers: 2048 } };`;
    expect(problemsOf(IMPORTS + program)).toEqual([]);
  },
);

it('ExistingImageBucket has a name to read, and needs none', () => {
  const program = `declare const bucket: alicloud.ExistingImageBucket, props: alicloud.EcsPlatformProps;
    const name: string = bucket.name;
    const nameless: alicloud.ExistingImageBucket = { endpoint: 'oss.example.com' };
    const given: alicloud.ExistingImageBucket | undefined = props.imageBucket;
    // @ts-expect-error
    const wrong: alicloud.ImageBucketOptions = { name: 1 };
    const all: alicloud.EcsPlatformProps['imageBucket'][] = [bucket, { endpoint: 'oss.example.com' }];`;
  expect(problemsOf(IMPORTS + program)).toEqual([]);
});

it('props take the listeners of any product, and a secret certificate, with a type argument', () => {
  const program = `declare const listeners: readonly brokers.Listener[], key: brokers.ISecret;
    const pair: brokers.HaproxyPairProps<brokers.Listener> = { platform, listeners };
    const front: Partial<alicloud.NetworkLoadBalancerProps<brokers.Listener>> = { listeners };
    const props: brokers.RocketMqClusterProps<brokers.ISecret> = { platform, tls: { certificate: key, key } };`;
  expect(problemsOf(IMPORTS + program)).toEqual([]);
});

it("subclasses may override RabbitMQ's add methods as returning nothing", () => {
  const text = `
      import * as b from 'cdktf-brokers';

      export class Own extends b.RabbitMqCluster {
        public override addVhost(name: string, options?: b.VhostOptions): void { super.addVhost(name, options); }
        public override addUser(name: string, options: b.UserOptions): void { super.addUser(options.password.value + name, options); }
        public override addPolicy(name: string, options: b.PolicyOptions): void { super.addPolicy(name, options); }
        public override addExchange(name: string, options: b.ExchangeOptions = {}) { super.addExchange(name, options); }
        public override addQueue(name: string, options: b.QueueOptions = {}): void { return super.addQueue(name, options); }
        public override addBinding(options: b.BindingOptions): void { super.addBinding(options); }
        public override addShovel(name: string, options: b.ShovelOptions): void { super.addShovel(name, options); }
        public override addStaticShovel(name: string, options: b.StaticShovelOptions): void { super.addStaticShovel(name, options); }
        public override addUpstream(name: string, options: b.UpstreamOptions): void { super.addUpstream(name, options); }
        public override addUpstreamSet(name: string, upstreams: readonly string[]): void { super.addUpstreamSet(name, upstreams); }
      }
      export const asBase = (own: Own): b.RabbitMqCluster => own;
      export const names = (c: b.RabbitMqCluster) => ['a'].map((name) => c.addQueue(name)).map(({ name }) => name);
      export const named = (c: b.RabbitMqCluster): { name: string } => c.addQueue('a');
      // @ts-expect-error a queue is no user
      export const wrong = (c: b.RabbitMqCluster) => c.addQueue('a').grantConsume(c.addQueue('b'));`;
  expect(problemsOf(text)).toEqual([]);
});

it("RocketMQ's types have the certificate as a string, while a cluster takes a secret too", () => {
  const text = `
      import * as b from 'cdktf-brokers';
      import { Construct } from 'constructs';

      export const textOf = (tls: b.RocketMqTls): string => tls.certificate;
      export const tlsOf = (props: b.RocketMqClusterProps): b.RocketMqTls | undefined => props.tls;
      export const make = (scope: Construct, props: b.RocketMqClusterProps, key: b.ISecret) => [
        new b.RocketMqCluster(scope, 'text', props),
        new b.RocketMqCluster(scope, 'secret', { ...props, tls: { certificate: key, key } }),
      ];`;
  expect(problemsOf(text)).toEqual([]);
});
