import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { ServerTlsOptions } from '../core/model/tls';
import { Secret } from '../core/secret';
import { ServerGroup } from '../core/server-group';
import { RABBITMQ_ARCHITECTURES } from './architectures/index';
import { ClusterSettings } from './cluster-schema';
import { clustersOf, NamedCluster } from './cluster-settings';
import { addKafka, serveKafka } from './kafka-site';
import { ProductName } from './products';
import { addRabbitMq, rabbitMqProps, serveRabbitMq } from './rabbitmq-site';
import { addRocketMq, serveRocketMq } from './rocketmq-site';
import { isRabbitMq } from './settings';
import { ClusterPlace, Site } from './site';
import { existingFile, readText } from './text-file';
import { addValkey, serveValkey } from './valkey-site';
import { addZooKeeper, serveZooKeeper } from './zookeeper-site';

const SERVE: Readonly<Record<ProductName, (scope: Construct, site: Site) => void>> = {
  rocketmq: serveRocketMq,
  kafka: serveKafka,
  zookeeper: serveZooKeeper,
  valkey: serveValkey,
};

/** Adds the cluster of the site's `architecture`, or its `clusters`, with front ends and outputs. */
export function addClusters(stack: TerraformStack, site: Site): void {
  const { clusters, architecture, queues, quorumQueues } = site.settings;
  if (clusters !== undefined) addNamedClusters(stack, site);
  else if (isRabbitMq(architecture)) {
    const { create } = RABBITMQ_ARCHITECTURES[architecture];
    serveRabbitMq(site, create(stack, 'rabbitmq', { ...rabbitMqProps(site), queues, quorumQueues }));
  } else SERVE[architecture](stack, site);
}

function addNamedClusters(stack: TerraformStack, shared: Site): void {
  for (const cluster of clustersOf(shared.settings)) {
    const { name: id, own, settings } = cluster;
    const name = `${stack.node.id}-${id}`;
    const front = new Construct(stack, `${id}-front`);
    const site = shared.another(front, settings, {
      name,
      brokersName: name,
      idPrefix: `${id}_`,
      alias: id,
      ...defined({ addresses: own.addresses }),
    });
    const { hosts, openFiles, readyTimeoutSeconds } = own;
    const props = {
      platform: site.platform,
      name,
      administrator: site.secret('password', 'administrator-password'),
      ...site.secret('innerPassword', own.product === 'rabbitmq' ? 'erlang-cookie' : 'inner-password'),
      ...defined({
        hosts,
        openFiles,
        readyTimeoutSeconds,
        logFormat: settings.logFormat,
        addresses: own.addresses,
        settings: own.settings,
        tls: tlsOf(cluster, site),
      }),
    };
    const servers = addCluster({ scope: stack, id, site, props }, own);
    site.output('administrator_name', servers.administratorName);
    site.outputSecret('administrator_password', servers.administratorPassword);
  }
}

function addCluster(place: ClusterPlace, own: ClusterSettings): ServerGroup {
  switch (own.product) {
    case 'rabbitmq':
      return addRabbitMq(place, own);
    case 'rocketmq':
      return addRocketMq(place, own);
    case 'kafka':
      return addKafka(place, own);
    case 'zookeeper':
      return addZooKeeper(place, own);
    case 'valkey':
      return addValkey(place, own);
  }
}

/** Reads the certificates. Terraform reads the key, or the nodes fetch it. */
function tlsOf({ name, own: { tls } }: NamedCluster, site: Site): ServerTlsOptions | undefined {
  if (tls === undefined) return undefined;
  const existing = (setting: string, path: string): string =>
    existingFile(`clusters.${name}.tls.${setting}`, path);
  const read = (setting: string, path: string): string => readText(existing(setting, path), path);
  const { serverName, plain } = tls;
  const authority = tls.authority === undefined ? undefined : read('authority', tls.authority);
  const fetched = tls.key === undefined ? site.secret('key', 'tls-key').key : undefined;
  const key = fetched ?? Secret.fromFile(existing('key', tls.key ?? ''));
  return {
    certificate: read('certificate', tls.certificate),
    key,
    ...defined({ authority, serverName, plain }),
  };
}
