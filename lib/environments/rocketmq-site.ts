import { Construct } from 'constructs';
import { Port } from '../core/connections/port';
import { defined } from '../core/model/options';
import { RocketMqCluster } from '../rocketmq/cluster';
import { EcsSite } from './ecs-site';
import { outputLogins } from './logins';
import { declareTopics } from './rocketmq-topics';

/** Runs RocketMQ on the machines of a site, behind the front end of the settings. */
export function serveRocketMq(scope: Construct, site: EcsSite): void {
  const { settings } = site;
  const { groups, replication, retentionHours, memoryMiB: broker } = settings;
  const cluster = new RocketMqCluster(scope, 'rocketmq', {
    ...site.productProps(),
    memoryMiB: defined({ broker }),
    ...defined({ groups, replication, retentionHours }),
  });
  const password = site.createAppPassword();
  declareTopics(cluster, settings.topics, password);
  const listeners = cluster.listeners();
  const host = site.createFrontEnd({
    alias: 'rocketmq',
    nodes: cluster.nodes,
    balancer: () => listeners,
    proxy: () => listeners,
    ports: { clients: listeners.map(({ port }) => Port.tcp(port)), operators: [] },
  });
  // Clients come back to the pair by the name that they know.
  if (settings.frontEnd === 'haproxy-keepalived') cluster.sendRemotingClientsTo(host);
  for (const { name: protocol, port } of listeners) site.output(`${protocol}_endpoint`, `${host}:${port}`);
  outputLogins(site, cluster, password);
}
