import { LoadBalancerListener } from '../alicloud/load-balancer-listener';
import { Peer } from '../core/connections/peer';
import { Port } from '../core/connections/port';
import { defined } from '../core/model/options';
import { HaproxyListener } from '../proxy/haproxy-listener';
import { RabbitMqBrokers } from '../rabbitmq/brokers';
import { RabbitMqVersion } from '../rabbitmq/version';
import { SiteProps } from './architectures/site';
import { EcsSite } from './ecs-site';
import { hostsOf } from './settings';

/** Props of the RabbitMQ brokers of a site. */
export function rabbitMqProps(site: EcsSite): SiteProps {
  const { settings, platform, brokersName: name } = site;
  return {
    platform,
    name,
    ...(settings.version === undefined
      ? { versionSetting: 'version' }
      : { version: RabbitMqVersion.of(settings.version) }),
    openFiles: settings.openFiles,
    heartbeatSeconds: settings.heartbeatSeconds,
    readyTimeoutSeconds: settings.readyTimeoutSeconds,
    ...site.secret('erlangCookie', 'erlang-cookie'),
    administrator: site.secret('password', 'administrator-password'),
    ...defined({ memoryMiB: settings.memoryMiB, hosts: hostsOf(settings) }),
  };
}

/** Puts in front of the brokers of a site what the settings choose, and says how to reach it. */
export function serveRabbitMq(site: EcsSite, brokers: RabbitMqBrokers): void {
  const operators = site.settings.operators.map((cidr) => Peer.ipv4(cidr));
  const host = site.createFrontEnd({
    alias: 'amqp',
    nodes: brokers.nodes,
    balancer: () => [
      LoadBalancerListener.amqp(brokers),
      ...(operators.length === 0 ? [] : [LoadBalancerListener.management(brokers, { allowFrom: operators })]),
    ],
    proxy: () => [HaproxyListener.amqp(brokers), HaproxyListener.management(brokers)],
    ports: { clients: [Port.amqp], operators: [Port.management] },
  });
  site.output('amqp_endpoint', `${host}:${brokers.amqpPort}`);
  site.output('administrator_name', brokers.administratorName);
  site.outputSecret('administrator_password', brokers.administratorPassword);
  site.output('management_urls', brokers.managementUrls);
}
