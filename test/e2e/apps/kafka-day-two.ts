import { App } from 'cdktf';
import {
  Backup,
  Images,
  KafkaAclOptions,
  KafkaCluster,
  KafkaClusterProps,
  KafkaQuota,
  KafkaTopicOptions,
  KafkaVersion,
} from '../../../lib';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings of a cluster that a scenario changes from deploy to deploy. */
export interface KafkaDayTwoSettings
  extends Place, Pick<KafkaClusterProps, 'hosts' | 'addresses' | 'settings' | 'controllerProperties'> {
  readonly images: Readonly<Record<string, string>>;
  readonly version?: string;
  readonly metadataVersion?: string;
  /** The user `app` has access to all of these topics. */
  readonly topics: Readonly<Record<string, KafkaTopicOptions>>;
  /** Quota of an additional user, `guest`, who exists only if this is set. */
  readonly guest?: KafkaQuota | undefined;
  /** More users by name. @default none */
  readonly users?: Readonly<Record<string, { quota?: KafkaQuota; acls: readonly KafkaAclOptions[] }>>;
  /** More props of the cluster. @default none */
  readonly props?: Partial<KafkaClusterProps>;
  /** Number of zones that the hosts are in, in turn. @default none, as on Docker */
  readonly zones?: number;
  /** Target folder of a `Backup`. @default no backups */
  readonly backupTo?: string;
}

export function declare(app: App, all: KafkaDayTwoSettings): void {
  const { prefix, subnet, images, version, metadataVersion, topics, guest, ...others } = all;
  const { users = {}, props, zones, backupTo, ...settings } = others;
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine(images));
  if (zones !== undefined)
    Object.assign(platform, { zoneOf: (address: string) => `zone-${Number(address.split('.')[3]) % zones}` });
  const versionOf = (text: string | undefined) => (text === undefined ? undefined : KafkaVersion.of(text));
  const cluster = new KafkaCluster(stack, 'kafka', {
    platform,
    name: `${prefix}-kafka`,
    readyTimeoutSeconds: 900,
    memoryMiB: { broker: 512, controller: 256 },
    // Longer timeouts, so that a busy test machine does not cause broker fencing or controller elections.
    controllerProperties: { 'broker.session.timeout.ms': 9000, 'controller.quorum.fetch.timeout.ms': 4000 },
    ...omitUndefined({
      version: versionOf(version),
      metadataVersion: versionOf(metadataVersion),
    }),
    ...settings,
    ...props,
  });
  const user = cluster.addUser('app');
  for (const [name, options] of Object.entries(topics)) {
    const topic = cluster.addTopic(name, options);
    topic.grantProduce(user, { transactionalIds: ['app-*'] });
    topic.grantConsume(user, { groups: ['*'] });
  }
  if (guest !== undefined)
    cluster.addAcl(cluster.addUser('guest', { quota: guest }), { topics: ['*'], operations: ['Describe'] });
  for (const [name, { acls, ...options }] of Object.entries(users)) {
    addOutputs(stack, { [`${name}_password`]: cluster.addUser(name, options).password.value });
    for (const acl of acls) cluster.addAcl(name, acl);
  }
  if (backupTo !== undefined)
    new Backup(stack, 'backup', { of: [cluster], to: Backup.folder(backupTo), every: '1d' });
  addOutputs(stack, {
    bootstrap_servers: cluster.bootstrapServers.join(','),
    app_password: user.password.value,
    administrator_password: cluster.administratorPassword.value,
  });
}
