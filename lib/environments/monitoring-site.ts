import { Annotations } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { Address4 } from 'ip-address/dist/ipv4';
import { CloudMonitorAlarms } from '../alicloud/cloud-monitor/alarms';
import { LoadBalancer } from '../alicloud/load-balancer';
import { NetworkLoadBalancer } from '../alicloud/network-load-balancer';
import { Peer } from '../core/connections/peer';
import { defined } from '../core/model/options';
import { ServerGroup } from '../core/server-group';
import { Monitoring, Notify } from '../monitoring/index';
import { HaproxyPair } from '../proxy/haproxy-pair';
import { EcsSite } from './ecs-site';
import { ReceiverSettings } from './monitoring-schema';
import { existingFile, readText } from './text-file';

/** Lies below the first block of addresses, so no cluster or front end ever moves it. */
const HOST_NUMBER = 9;
/** Receivers that only the internet has. */
const PUBLIC_KINDS = ['dingTalk', 'feishu', 'weCom', 'slack'];

/**
 * Adds the monitoring host if the settings ask for one. Call it last.
 * @param site the place that `SiteMachines` has for it
 * @param built all constructs of the network, among which it watches the clusters, pairs and load balancers
 */
export function addMonitoring(scope: Construct, site: EcsSite, built: readonly IConstruct[]): void {
  const { monitoring: own, operators, logFormat, natGateway } = site.settings;
  if (own === undefined) return;
  const { notify = {}, language, manualUrl, retentionDays, cloudMonitor } = own;
  const { platform, network, brokersName: name } = site;
  const monitoring = new Monitoring(scope, 'monitoring', {
    platform,
    name,
    addresses: network.vswitches
      .slice(0, 1)
      .map(({ cidr }) => new Address4(cidr).startAddress().offset(HOST_NUMBER).correctForm()),
    administrator: site.secret('password', 'administrator-password'),
    notify: Object.entries(notify).map(([id, each]) => receiverOf(site, id, each)),
    ...(own.heartbeat === true
      ? { heartbeat: site.givenSecret('heartbeat-url', 'URL of the heartbeat') }
      : {}),
    ...defined({ language, manualUrl, retentionDays, logFormat }),
  });
  const groups = built.filter((each) => each instanceof ServerGroup || each instanceof HaproxyPair);
  monitoring.watch(...groups);
  for (const cidr of operators) monitoring.connections.allowDefaultPortFrom(Peer.ipv4(cidr), 'operators');
  site.nameHosts(monitoring.nodes);
  site.output('url', monitoring.dashboardUrl);
  site.output('administrator_name', monitoring.administratorName);
  site.outputSecret('administrator_password', monitoring.administratorPassword);
  const outside = Object.values(notify).find(({ kind }) => PUBLIC_KINDS.includes(kind));
  if (outside !== undefined && !natGateway) {
    Annotations.of(monitoring).addWarning(
      `alerts reach ${outside.kind} only through the internet, and the machines have no way there: set natGateway to true`,
    );
  }
  if (cloudMonitor === undefined) return;
  const { contactGroups = [], emails = [] } = cloudMonitor;
  const balancers = built.filter(
    (each) => each instanceof LoadBalancer || each instanceof NetworkLoadBalancer,
  );
  new CloudMonitorAlarms(monitoring, 'alarms', {
    servers: platform,
    name,
    contactGroups,
    contacts: emails.map((email) => ({ email })),
    ...defined({ language }),
  }).watch(monitoring, ...groups, ...balancers);
}

function receiverOf(site: EcsSite, name: string, own: ReceiverSettings): Notify {
  const secret = (part: string, title: string) =>
    site.givenSecret(`notify-${name}-${part}`, `${title} of the receiver ${name}`);
  const file = 'certificateAuthority' in own ? own.certificateAuthority : undefined;
  const setting = `monitoring.notify.${name}.certificateAuthority`;
  const authority =
    file === undefined ? {} : { certificateAuthority: readText(existingFile(setting, file), file) };
  if (own.kind === 'email') {
    const { host, from, to, port, tls, username } = own;
    const login = username === undefined ? {} : { username, password: secret('password', 'Password') };
    return Notify.email({ host, from, to, ...defined({ port, tls }), ...login, ...authority });
  }
  const key =
    'signed' in own && own.signed === true ? { secret: secret('secret', 'Key for signatures') } : {};
  return Notify[own.kind]({ url: secret('url', 'URL'), ...key, ...authority });
}
