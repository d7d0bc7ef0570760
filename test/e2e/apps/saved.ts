import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { GroupSpec } from '../../../lib/core/model/host';
import { frugalJava } from './frugal-java';
import { addOutputs, Place } from './stack';

/** Holds what the tests of backups vary. */
export interface SavedSettings extends Place {
  readonly product: keyof typeof CLUSTERS;
  /** Follows the prefix in the name of the cluster. */
  readonly name: string;
  readonly hosts: number;
  /** A folder, or the URL of an S3 service with the bucket `backups`. @default there is no `Backup` */
  readonly target?: string;
  readonly keep?: number;
  /** Whether the variable `backup_key` has the key. @default it is generated */
  readonly hasKey?: boolean;
}

/** Describes the outputs of the stack. */
export interface SavedOutputs {
  readonly addresses: readonly string[];
  readonly administrator: string;
  /** Is the password of the user `app`. */
  readonly password: string;
}

type Common = { readonly platform: brokers.DockerPlatform; readonly name: string; readonly hosts: number };

/** Kafka with a Java that compiles less. */
export class FrugalKafka extends brokers.KafkaCluster {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}

class FrugalRocketMq extends brokers.RocketMqCluster {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}

/** Declares each product with a user `app`, whose password is generated. */
const CLUSTERS = {
  valkey: (stack: TerraformStack, common: Common) => {
    const cluster = new brokers.ValkeyReplication(stack, 'it', { ...common, downAfterMilliseconds: 5000 });
    return { cluster, user: cluster.addUser('app') };
  },
  zookeeper: (stack: TerraformStack, common: Common) => {
    const cluster = new brokers.ZooKeeperEnsemble(stack, 'it', { ...common, memoryMiB: 256 });
    return { cluster, user: cluster.addUser('app') };
  },
  rabbitmq: (stack: TerraformStack, common: Common) => {
    const cluster = new brokers.RabbitMqCluster(stack, 'it', { ...common, plugins: ['rabbitmq_shovel'] });
    const permissions = [{ configure: '.*', write: '.*', read: '.*' }];
    return { cluster, user: cluster.addUser('app', { permissions }) };
  },
  kafka: (stack: TerraformStack, common: Common) => {
    const settings = { 'offsets.topic.num.partitions': 3 };
    const cluster = new FrugalKafka(stack, 'it', { ...common, settings });
    const user = cluster.addUser('app');
    cluster.addTopic('declared').grantProduce(user);
    return { cluster, user };
  },
  rocketmq: (stack: TerraformStack, common: Common) => {
    const shape = { groups: common.hosts, copies: 1, replication: 'async' } as const;
    const cluster = new FrugalRocketMq(stack, 'it', { ...common, ...shape });
    return { cluster, user: cluster.addUser('app') };
  },
};

/** Describes a folder, or the bucket `backups` of the S3 service at a URL. */
export function targetOf(stack: TerraformStack, target: string): brokers.BackupTarget {
  const variable = (id: string): brokers.Secret => brokers.Secret.fromVariable(stack, id);
  return target.startsWith('/')
    ? brokers.Backup.folder(target)
    : brokers.Backup.s3({
        ...{ endpoint: target, bucket: 'backups', prefix: 'brokers/prod' },
        ...{ accessKeyId: variable('access_key_id'), secretAccessKey: variable('secret_access_key') },
      });
}

export function declare(app: App, settings: SavedSettings): void {
  const { prefix, subnet, product, name, hosts, target, keep = 28 } = settings;
  const stack = new TerraformStack(app, 'local');
  const platform = new brokers.DockerPlatform(stack, 'docker', { subnet, networkName: `${prefix}-network` });
  const { cluster, user } = CLUSTERS[product](stack, { platform, name: `${prefix}-${name}`, hosts });
  if (target !== undefined) {
    const to = targetOf(stack, target);
    const key = settings.hasKey === true ? { key: brokers.Secret.fromVariable(stack, 'backup_key') } : {};
    new brokers.Backup(stack, 'backup', { of: [cluster], to, every: '1d', keep, ...key });
  }
  addOutputs(stack, {
    addresses: cluster.nodes.map(({ address }) => address),
    administrator: cluster.administratorPassword.value,
    password: user.password.value,
  });
}
