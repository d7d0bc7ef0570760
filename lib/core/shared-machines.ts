import { IPlatform } from './platform';

const ofPlatforms = new WeakMap<IPlatform, ReadonlySet<string>>();

/** Records that `platform` has assigned `addresses` to hosts. */
export function recordMachines(platform: IPlatform, addresses: readonly string[]): void {
  if (platform.sharesMachines === true)
    ofPlatforms.set(platform, new Set([...(ofPlatforms.get(platform) ?? []), ...addresses]));
}

/** Returns whether `address` has a host of `platform`, and may get hosts of further groups. */
export function isSharedMachine(platform: IPlatform, address: string): boolean {
  return ofPlatforms.get(platform)?.has(address) ?? false;
}
