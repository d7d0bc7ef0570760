import { Construct } from 'constructs';
import { ValidationError } from '../core/model/errors';
import { HostAlias } from '../core/model/hosts/host';
import { IPlatform } from '../core/platform';

/** The pair that uses each VRRP router id on each machine. */
const routers = new WeakMap<IPlatform, Map<string, Construct>>();

/**
 * Reserves a router id for `pair` on the machines of `hosts`. Every Keepalived on a machine receives all its
 * adverts.
 * @throws ValidationError if another pair has that id on one of them
 */
export function claimRouterId(
  pair: Construct,
  platform: IPlatform,
  hosts: readonly HostAlias[],
  id: number,
): void {
  if (platform.sharesMachines !== true) return;
  const owners = routers.getOrInsertComputed(platform, () => new Map<string, Construct>());
  for (const { address } of hosts) {
    const other = owners.get(`${address} ${id}`);
    if (other !== undefined) {
      throw new ValidationError(
        pair,
        `pairs on one machine must differ in vrrp.virtualRouterId, but ${other.node.path} also uses ` +
          `${id}: set another (needs TypeScript), or rename the cluster that is not deployed yet`,
      );
    }
    owners.set(`${address} ${id}`, pair);
  }
}

/** Derives a number from 1 to 255 from the FNV-1a hash of `name`. */
export function routerId(name: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(name)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  return (hash % 255) + 1;
}
