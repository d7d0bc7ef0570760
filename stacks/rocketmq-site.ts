import { Construct } from 'constructs';
import { LoadBalancerListener } from '../lib/alicloud/load-balancer-listener';
import { Port } from '../lib/core/connections/port';
import { defined } from '../lib/core/model/options';
import { RocketMqCluster } from '../lib/rocketmq/cluster';
import { Secret } from '../lib/core/secret';
import { EcsSite } from './ecs-site';
import { APP_NAME, declareTopics, haproxyListenersOf, listenersOf } from './rocketmq-topics';
import { hostsOf } from './settings';

/** Makes a RocketMQ cluster on the machines of a site, puts in front of its proxies what the settings choose, and says how to reach it. */
export function serveRocketMq(scope: Construct, site: EcsSite): void {
  const { platform, brokersName: name, settings } = site;
  const { groups, replication, memoryMiB: broker, openFiles, readyTimeoutSeconds } = settings;
  const cluster = new RocketMqCluster(scope, 'rocketmq', {
    platform,
    name,
    openFiles,
    readyTimeoutSeconds,
    memoryMiB: defined({ broker }),
    administrator: site.secret('password', 'administrator-password'),
    ...site.secret('innerPassword', 'inner-password'),
    ...defined({ hosts: hostsOf(settings), groups, replication }),
  });
  const { password = Secret.generate(scope, 'app-password') } = site.secret('password', 'app-password');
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
  site.output('app_name', APP_NAME);
  site.outputSecret('app_password', password);
  site.output('administrator_name', cluster.administratorName);
  site.outputSecret('administrator_password', cluster.administratorPassword);
}
