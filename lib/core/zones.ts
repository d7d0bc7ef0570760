import { HostAlias } from './model/hosts/host';
import { IPlatform } from './platform';

/**
 * Tells whether `hosts` are known to be in several zones. Otherwise one power cut can hit them all, so their
 * brokers must flush a message before they acknowledge it.
 */
export function spansZones(platform: IPlatform, hosts: readonly Pick<HostAlias, 'address'>[]): boolean {
  return new Set(hosts.flatMap(({ address }) => platform.zoneOf?.(address) ?? [])).size > 1;
}
