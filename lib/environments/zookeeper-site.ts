import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { ZooKeeperEnsemble, ZooKeeperEnsembleProps, ZooKeeperVersion } from '../zookeeper/index';
import { ClusterSettings } from './cluster-schema';
import { ClusterPlace, Site } from './site';
import { APP_NAME, outputLogins } from './logins';

type ZooKeeperSettings = Extract<ClusterSettings, { product: 'zookeeper' }>;

/** Makes a ZooKeeper ensemble on the machines of a site, lets clients reach every server, and says how. */
export function serveZooKeeper(scope: Construct, site: Site): void {
  const ensemble = new ZooKeeperEnsemble(scope, 'zookeeper', {
    ...site.productProps(),
    ...propsOf(site.settings),
  });
  const password = site.createAppPassword();
  ensemble.addUser(APP_NAME, { password });
  openToClients(site, ensemble);
  outputLogins(site, ensemble, password);
}

/** Runs one of several clusters with ZooKeeper. */
export function addZooKeeper(
  { scope, id, site, props }: ClusterPlace,
  own: ZooKeeperSettings,
): ZooKeeperEnsemble {
  const ensemble = new ZooKeeperEnsemble(scope, id, { ...props, ...propsOf(own) });
  for (const name of Object.keys(own.users ?? {}))
    site.addUser(name, (login) => ensemble.addUser(name, login));
  openToClients(site, ensemble);
  return ensemble;
}

function propsOf({
  memoryMiB,
  version,
}: Pick<ZooKeeperSettings, 'memoryMiB' | 'version'>): Partial<ZooKeeperEnsembleProps> {
  return defined({ memoryMiB, version: version === undefined ? undefined : ZooKeeperVersion.of(version) });
}

function openToClients(site: Site, ensemble: ZooKeeperEnsemble): void {
  site.allowClients(ensemble.connections, [ensemble.clientPort]);
  site.nameHosts?.(ensemble.nodes);
  site.output('connect_string', ensemble.connectString);
}
