import { Construct } from 'constructs';
import { Port } from '../core/connections/port';
import { defined } from '../core/model/options';
import { ValkeyReplication, ValkeyVersion } from '../valkey/index';
import { EcsSite } from './ecs-site';
import { admitClients } from './valkey-clients';

/** Runs Valkey on the machines of a site, behind a pair if the settings choose one. */
export function serveValkey(scope: Construct, site: EcsSite): void {
  const { frontEnd, memoryMiB, downAfterMilliseconds, version: series } = site.settings;
  const version = series === undefined ? undefined : ValkeyVersion.of(series);
  const replication = new ValkeyReplication(scope, 'valkey', {
    ...site.productProps(),
    ...site.secret('probePassword', 'probe-password'),
    ...defined({ memoryMiB, downAfterMilliseconds, version }),
  });
  const { nodes, port, sentinelPort } = replication;
  admitClients(site, replication, site.createAppPassword());
  // Clients that ask the sentinels connect to the primary itself, also beside a pair.
  site.allowClients(replication.connections, [port, sentinelPort]);
  if (frontEnd === 'none') {
    site.nameHosts(nodes);
    return;
  }
  const host = site.createFrontEnd({
    alias: 'valkey',
    nodes,
    proxy: () => replication.listeners(),
    ports: { clients: [Port.tcp(port)], operators: [] },
  });
  site.output('primary_address', `${host}:${port}`);
}
