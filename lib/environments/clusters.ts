import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { EcsPlatform } from '../alicloud/ecs-platform';
import { defined } from '../core/model/options';
import { ServerTlsOptions } from '../core/model/tls';
import { Secret } from '../core/secret';
import { ServerGroup } from '../core/server-group';
import { ClusterSettings } from './cluster-schema';
import { clustersOf, NamedCluster } from './cluster-settings';
import { EcsSite } from './ecs-site';
import { addKafka } from './kafka-site';
import { addBackup } from './backup-site';
import { addMonitoring } from './monitoring-site';
import { addRabbitMq } from './rabbitmq-site';
import { addRocketMq } from './rocketmq-site';
import { ServerSite } from './server-site';
import { EnvironmentSettings } from './settings-schema';
import { ClusterPlace, Site } from './site';
import { SiteMachines } from './site-machines';
import { existingFile, readText } from './text-file';
import { addValkey } from './valkey-site';
import { addZooKeeper } from './zookeeper-site';

/** Builds the `clusters` of an environment in one network. */
export function buildClusters(stack: TerraformStack, environment: EnvironmentSettings): void {
  const clusters = clustersOf(environment);
  const shared = ServerSite.of(stack, environment) ?? inCloud(stack, environment, clusters);
  for (const cluster of clusters) {
    const { name: id, own, settings } = cluster;
    const name = groupOf(stack, cluster);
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
  addBackup(stack, shared.beside('backup'), stack.node.findAll());
  addMonitoring(stack, shared.beside('monitoring'), stack.node.findAll());
}

function groupOf(stack: TerraformStack, { name }: NamedCluster): string {
  return `${stack.node.id}-${name}`;
}

/** Creates the network and the machines of all clusters. */
function inCloud(
  stack: TerraformStack,
  environment: EnvironmentSettings,
  clusters: readonly NamedCluster[],
): Site {
  const { id: name } = stack.node;
  const brokers = Object.fromEntries(clusters.map((each) => [groupOf(stack, each), each.settings]));
  const machines = new SiteMachines(stack, environment, { name, brokers });
  reserveSlots(machines.platform, new Map(clusters.map((each) => [each.slot, groupOf(stack, each)])));
  return new EcsSite(stack, machines, environment, { name, brokersName: name });
}

/**
 * Gives each slot two blocks of addresses, for a cluster and for its pair.
 * Neither then moves another cluster.
 */
function reserveSlots(platform: EcsPlatform, groups: ReadonlyMap<number, string>): void {
  const last = Math.max(...groups.keys());
  for (let slot = 1; slot <= last; slot += 1) {
    const name = groups.get(slot) ?? `free slot ${slot}`;
    for (const group of [name, `${name}-proxy`])
      platform.reserveAddresses({ group, count: 0, kinds: ['proxy'] });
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
