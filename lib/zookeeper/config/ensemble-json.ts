import { HostAlias } from '../../core/model/host';
import { ZOOKEEPER_PORTS } from '../ports';

/** Renders the file that the node scripts read. ZooKeeper does not read it, so a change restarts nothing. */
export function renderEnsembleJson(hosts: readonly HostAlias[]): string {
  const members = hosts.map(({ name, address }, index) => ({ id: index + 1, host: name, address }));
  return `${JSON.stringify({ ports: ZOOKEEPER_PORTS, members }, null, 2)}\n`;
}
