import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { ZooKeeperEnsemble, ZooKeeperVersion } from '../zookeeper/index';
import { ClusterSettings } from './cluster-schema';
import { ClusterPlace, EcsSite } from './ecs-site';
import { APP_NAME, outputLogins } from './logins';

/** Makes a ZooKeeper ensemble on the machines of a site, lets clients reach every server, and says how. */
export function serveZooKeeper(scope: Construct, site: EcsSite): void {
  const { memoryMiB, version: series } = site.settings;
  const version = series === undefined ? undefined : ZooKeeperVersion.of(series);
  const ensemble = new ZooKeeperEnsemble(scope, 'zookeeper', {
    ...site.productProps(),
    ...defined({ memoryMiB, version }),
  });
  const password = site.createAppPassword();
  ensemble.addUser(APP_NAME, { password });
  openToClients(site, ensemble);
  outputLogins(site, ensemble, password);
}

/** Runs one of several clusters with ZooKeeper. */
export function addZooKeeper(
  { scope, id, site, props }: ClusterPlace,
  own: Extract<ClusterSettings, { product: 'zookeeper' }>,
): ZooKeeperEnsemble {
  const version = own.version === undefined ? undefined : ZooKeeperVersion.of(own.version);
  const ensemble = new ZooKeeperEnsemble(scope, id, {
    ...props,
    ...defined({ memoryMiB: own.memoryMiB, version }),
  });
  for (const name of Object.keys(own.users ?? {}))
    site.addUser(name, (login) => ensemble.addUser(name, login));
  openToClients(site, ensemble);
  return ensemble;
}

function openToClients(site: EcsSite, ensemble: ZooKeeperEnsemble): void {
  site.allowClients(ensemble.connections, [ensemble.clientPort]);
  site.nameHosts(ensemble.nodes);
  site.output('connect_string', ensemble.connectString);
}
