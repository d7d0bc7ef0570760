import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { ZooKeeperEnsemble, ZooKeeperVersion } from '../zookeeper/index';
import { EcsSite } from './ecs-site';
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
  site.allowClients(ensemble.connections, [ensemble.clientPort]);
  site.nameHosts(ensemble.nodes);
  site.output('connect_string', ensemble.connectString);
  outputLogins(site, ensemble, password);
}
