import { Construct } from 'constructs';
import { LoadBalancerListener } from '../lib/alicloud/load-balancer-listener';
import { Peer } from '../lib/core/connections/peer';
import { Port } from '../lib/core/connections/port';
import { defined } from '../lib/core/model/options';
import { Secret } from '../lib/core/secret';
import { KafkaCluster, KafkaVersion } from '../lib/kafka';
import { HaproxyListener } from '../lib/proxy/haproxy-listener';
import { EcsSite } from './ecs-site';
import { APP_NAME, declareTopics } from './kafka-topics';
import { hostsOf } from './settings';

/** Makes a Kafka cluster on the machines of a site, lets clients reach every broker, and says how. */
export function serveKafka(scope: Construct, site: EcsSite): void {
  const { platform, brokersName: name, settings } = site;
  const { memoryMiB: broker, openFiles, readyTimeoutSeconds, rebalance } = settings;
  const cluster = new KafkaCluster(scope, 'kafka', {
    platform,
    name,
    openFiles,
    readyTimeoutSeconds,
    memoryMiB: defined({ broker }),
    administrator: site.secret('password', 'administrator-password'),
    ...site.secret('innerPassword', 'inner-password'),
    ...defined({
      hosts: hostsOf(settings),
      version: versionOf(settings.version),
      metadataVersion: versionOf(settings.metadataVersion),
      rebalance,
    }),
  });
  const { password = Secret.generate(scope, 'app-password') } = site.secret('password', 'app-password');
  declareTopics(cluster, settings.topics, password);
  site.output('bootstrap_servers', openToClients(site, cluster).join(','));
  site.output('app_name', APP_NAME);
  site.outputSecret('app_password', password);
  site.output('administrator_name', cluster.administratorName);
  site.outputSecret('administrator_password', cluster.administratorPassword);
}

/** Puts in front of the brokers what the settings choose, and returns the bootstrap servers. */
function openToClients(site: EcsSite, cluster: KafkaCluster): readonly string[] {
  const { frontEnd, clients } = site.settings;
  const { nodes, clientPort } = cluster;
  const isBalanced = frontEnd === 'slb' || frontEnd === 'nlb';
  // A pair serves the bootstrap only: clients then connect to the brokers, as they do without a front end.
  for (const cidr of isBalanced ? [] : clients)
    cluster.connections.allowFrom(Peer.ipv4(cidr), Port.tcp(clientPort), 'clients');
  if (frontEnd === 'none') {
    site.nameHosts(nodes);
    return cluster.bootstrapServers;
  }
  const host = site.createFrontEnd({
    alias: 'kafka',
    nodes,
    balancer: () =>
      cluster.brokers.map((broker) =>
        LoadBalancerListener.tcp(broker, { name: broker.portName, targetPort: broker.forwardedPort }),
      ),
    proxy: () => [HaproxyListener.tcp(cluster, { name: 'bootstrap', targetPort: clientPort })],
    ports: { clients: [Port.tcp(clientPort)], operators: [] },
  });
  if (!isBalanced) return [`${host}:${clientPort}`];
  cluster.sendClientsTo(host);
  return cluster.forwardedServers;
}

function versionOf(series: string | undefined): KafkaVersion | undefined {
  return series === undefined ? undefined : KafkaVersion.of(series);
}
