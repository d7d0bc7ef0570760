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
