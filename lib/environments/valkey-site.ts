import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { ValkeyReplication, ValkeyVersion } from '../valkey/index';
import { VALKEY_PORTS } from '../valkey/ports';
import { ClusterSettings } from './cluster-schema';
import { ClusterPlace, Site } from './site';
import { APP_NAME, outputLogins } from './logins';

/** Runs Valkey on the machines of a site, behind a pair if the settings choose one. */
export function serveValkey(scope: Construct, site: Site): void {
  const { memoryMiB, downAfterMilliseconds, version: series } = site.settings;
  const version = series === undefined ? undefined : ValkeyVersion.of(series);
  const replication = new ValkeyReplication(scope, 'valkey', {
    ...site.productProps(),
    ...site.secret('probePassword', 'probe-password'),
    ...defined({ memoryMiB, downAfterMilliseconds, version }),
  });
  const password = site.createAppPassword();
  replication.addUser(APP_NAME, { password, channels: [`${APP_NAME}:*`] });
  outputLogins(site, replication, password);
  openToClients(site, replication);
}

/** Runs one of several clusters with Valkey. */
export function addValkey(
  { scope, id, site, props }: ClusterPlace,
  own: Extract<ClusterSettings, { product: 'valkey' }>,
): ValkeyReplication {
  const { memoryMiB, downAfterMilliseconds } = own;
  const version = own.version === undefined ? undefined : ValkeyVersion.of(own.version);
  const replication = new ValkeyReplication(scope, id, {
    ...props,
    ...site.secret('probePassword', 'probe-password'),
    ...defined({ memoryMiB, downAfterMilliseconds, version }),
  });
  for (const [name, rights] of Object.entries(own.users ?? {}))
    site.addUser(name, (login) => replication.addUser(name, { ...login, ...defined(rights) }));
  if (own.tls?.plain === true)
    site.allowClients(replication.connections, [VALKEY_PORTS.server.plain, VALKEY_PORTS.sentinel.plain]);
  openToClients(site, replication);
  return replication;
}

function openToClients(site: Site, replication: ValkeyReplication): void {
  const { nodes, port, sentinelPort } = replication;
  site.output('sentinels', replication.sentinels.join(','));
  site.output('primary_name', replication.primaryName);
  // Clients that ask the sentinels connect to the primary itself, also beside a pair.
  site.allowClients(replication.connections, [port, sentinelPort]);
  if (site.settings.frontEnd === 'none') {
    site.nameHosts?.(nodes);
    return;
  }
  const { endpoint } = site.createFrontEnd({
    alias: 'valkey',
    nodes,
    proxy: () => replication.listeners(),
    ports: { clients: [port], operators: [] },
  });
  site.output('primary_address', endpoint(port));
}
