import { App, TerraformStack } from 'cdktf';
import { Volume } from '@cdktf/provider-docker/lib/volume';
import {
  Images,
  KafkaCluster,
  KafkaClusterProps,
  KafkaQuota,
  KafkaTopicOptions,
  KafkaVersion,
} from '../../../lib';
import { defined } from '../../../lib/core/model/options';
import { addOutputs, dockerStack, Place, unreadPair } from './stack';

/** Settings of a cluster that a scenario changes from deploy to deploy. */
export interface KafkaDayTwoSettings
  extends
    Place,
    Pick<
      KafkaClusterProps,
      | 'hosts'
      | 'addresses'
      | 'dedicatedControllers'
      | 'rebalance'
      | 'moveMiBPerSecond'
      | 'diskFreeLimitMiB'
      | 'pauseWhenIsolated'
      | 'settings'
      | 'controllerProperties'
      | 'defaultQuota'
    > {
  readonly images: Readonly<Record<string, string>>;
  readonly version?: string;
  readonly metadataVersion?: string;
  /** The user `app` has access to all of these topics. */
  readonly topics: Readonly<Record<string, KafkaTopicOptions>>;
  /** Quota of an additional user, `guest`, who exists only if this is set. */
  readonly guest?: KafkaQuota | undefined;
  /**
   * Paths of the certificate and its key. Terraform reads both at apply time, so only the nodes check them.
   */
  readonly pair?: { readonly certificate: string; readonly key: string };
  /** Broker N is published on the loopback address, at this port plus N. */
  readonly publishedAbove?: number;
  /**
   * A folder with a subfolder N/ROLE for the volume of each server on host N.
   * @default ordinary Docker volumes
   */
  readonly disks?: string;
}

export function declare(app: App, all: KafkaDayTwoSettings): void {
  const {
    prefix,
    subnet,
    images,
    version,
    metadataVersion,
    topics,
    guest,
    pair,
    publishedAbove,
    disks,
    ...settings
  } = all;
  const { stack, platform } = dockerStack(app, { prefix, subnet }, Images.onEngine(images));
  const versionOf = (text: string | undefined) => (text === undefined ? undefined : KafkaVersion.of(text));
  const cluster = new KafkaCluster(stack, 'kafka', {
    platform,
    name: `${prefix}-kafka`,
    readyTimeoutSeconds: 900,
    memoryMiB: { broker: 512, controller: 256 },
    // Longer timeouts, so that a busy test machine does not cause broker fencing or controller elections.
    controllerProperties: { 'broker.session.timeout.ms': 9000, 'controller.quorum.fetch.timeout.ms': 4000 },
    ...defined({
      version: versionOf(version),
      metadataVersion: versionOf(metadataVersion),
      tls: pair && unreadPair(pair),
    }),
    ...settings,
  });
  const user = cluster.addUser('app');
  for (const [name, options] of Object.entries(topics)) {
    const topic = cluster.addTopic(name, options);
    topic.grantProduce(user, { transactionalIds: ['app-*'] });
    topic.grantConsume(user, { groups: ['*'] });
  }
  if (guest !== undefined)
    cluster.addAcl(cluster.addUser('guest', { quota: guest }), { topics: ['*'], operations: ['Describe'] });
  if (publishedAbove !== undefined) {
    const ports = cluster.brokers.map(
      ({ id, portName }) => [portName, `127.0.0.1:${publishedAbove + id}`] as const,
    );
    platform.publish(cluster, Object.fromEntries(ports));
  }
  if (disks !== undefined) bindVolumes(stack, disks);
  addOutputs(stack, {
    bootstrap_servers: cluster.bootstrapServers.join(','),
    forwarded_servers: cluster.forwardedServers.join(','),
    app_password: user.password.value,
    administrator_password: cluster.administratorPassword.value,
  });
}

function bindVolumes(stack: TerraformStack, disks: string): void {
  for (const volume of stack.node.findAll().filter((each) => each instanceof Volume)) {
    const [, host, role] = /-(\d)-(broker|controller)/.exec(volume.nameInput ?? '') ?? [];
    volume.driverOpts = { type: 'none', o: 'bind', device: `${disks}/${host}/${role}` };
  }
}
