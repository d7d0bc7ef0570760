import { App, TerraformStack } from 'cdktf';
import { DockerPlatform, KafkaSource, Secret } from '../../../lib';
import { FrugalKafka } from './frugal-java';
import { addOutputs, Place } from './stack';

/** Settings of the app `mirrored-kafka`. */
export interface MirroredSettings extends Place {
  /** A broker outside the stack, which the cluster `new` mirrors. @default none */
  readonly old?: string | undefined;
  /** Whether the mirror authenticates to that broker. @default false */
  readonly hasLogin?: boolean;
  /** Whether a second cluster, `far`, mirrors `new`. @default false */
  readonly hasSecond?: boolean;
}

export function declare(app: App, { prefix, subnet, old, hasLogin, hasSecond }: MirroredSettings): void {
  const stack = new TerraformStack(app, 'local');
  const platform = new DockerPlatform(stack, 'docker', {
    subnet,
    networkName: `${prefix}-network`,
    removalPolicy: 'delete',
  });
  const clusterOf = (id: string, host: number): FrugalKafka => {
    const addresses = [subnet.replace(/0\/24$/, String(host))];
    const settings = { 'offsets.topic.num.partitions': 3 };
    const cluster = new FrugalKafka(stack, `${id}-cluster`, {
      platform,
      name: `${prefix}-${id}`,
      hosts: 1,
      addresses,
      settings,
    });
    cluster.addTopic('orders', { partitions: 1 });
    addOutputs(stack, {
      [id]: {
        servers: cluster.bootstrapServers,
        user: 'administrator',
        password: cluster.administratorPassword.value,
      },
    });
    return cluster;
  };
  const kafka = clusterOf('new', 101);
  if (old !== undefined) {
    const login = { name: 'nobody', password: Secret.generate(stack, 'unknown') };
    const from: KafkaSource = { servers: [old], ...(hasLogin === true && { login }) };
    kafka.addMirror('old', {
      from,
      topics: ['orders'],
      tasks: 1,
      ...(hasLogin === true && { readyTimeoutSeconds: 45 }),
    });
  }
  if (hasSecond === true)
    clusterOf('far', 102).addMirror('near', { from: kafka, topics: ['orders'], tasks: 1 });
}
