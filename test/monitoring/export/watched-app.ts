import { App, TerraformStack } from 'cdktf';
import {
  DockerPlatform,
  ExternalMonitoring,
  HaproxyListener,
  HaproxyPair,
  Monitoring,
  Peer,
  RabbitMqCluster,
} from '../../../lib';

/** A name with characters that are special in templates, Grafana variables and YAML. */
const ODD_QUEUE = 'a "$datasource" {{ b }} #: c';

/** Adds the stack `name`, with a pair and a cluster whose metrics need credentials. */
export function watchedStack(app: App, name: string, scrapers: readonly ('own' | 'external')[]): void {
  const stack = new TerraformStack(app, name);
  const platform = new DockerPlatform(stack, 'docker', { subnet: `172.30.${app.node.children.length}.0/24` });
  const orders = new RabbitMqCluster(stack, 'orders', {
    platform,
    settings: { 'prometheus.authentication.enabled': true },
  });
  orders.addQueue(ODD_QUEUE, { alarm: { backlog: 10 } });
  const front = new HaproxyPair(stack, 'on', { platform, listeners: [HaproxyListener.amqp(orders)] });
  const external = new ExternalMonitoring(stack, 'prometheus', {
    scraper: Peer.ipv4('10.0.9.5'),
    language: 'zh',
  });
  if (scrapers.includes('own')) new Monitoring(stack, 'monitoring', { platform }).watch(orders);
  if (scrapers.includes('external')) external.watch(orders, front);
}
