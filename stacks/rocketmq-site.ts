import { Construct } from 'constructs';
import { LoadBalancerListener } from '../lib/alicloud/load-balancer-listener';
import { Port } from '../lib/core/connections/port';
import { defined } from '../lib/core/model/options';
import { RocketMqCluster } from '../lib/rocketmq/cluster';
import { EcsSite } from './ecs-site';
import { outputLogins } from './logins';
import { declareTopics, haproxyListenersOf, listenersOf } from './rocketmq-topics';

/** Makes a RocketMQ cluster on the machines of a site, puts in front of its proxies what the settings choose, and says how to reach it. */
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
  const listeners = listenersOf(cluster);
  const host = site.createFrontEnd({
    alias: 'rocketmq',
    nodes: cluster.nodes,
    balancer: () => listeners.map((listener) => LoadBalancerListener.tcp(cluster, listener)),
    proxy: () => haproxyListenersOf(cluster),
    ports: { clients: listeners.map(({ targetPort }) => Port.tcp(targetPort)), operators: [] },
  });
  // Brokers behind a pair are open to that alone.
  if (settings.frontEnd === 'haproxy-keepalived') cluster.sendRemotingClientsTo(host);
  for (const { name: protocol, targetPort } of listeners)
    site.output(`${protocol}_endpoint`, `${host}:${targetPort}`);
  outputLogins(site, cluster, password);
}
