import { IPlatform } from './platform';

const ofPlatforms = new WeakMap<IPlatform, ReadonlySet<string>>();

/** Notes that `platform` has given `addresses` to hosts. */
export function noteMachines(platform: IPlatform, addresses: readonly string[]): void {
  if (platform.sharesMachines === true)
    ofPlatforms.set(platform, new Set([...(ofPlatforms.get(platform) ?? []), ...addresses]));
}

/** Tells whether `address` has a host of `platform`, and may get hosts of further groups. */
export function isSharedMachine(platform: IPlatform, address: string): boolean {
  return ofPlatforms.get(platform)?.has(address) ?? false;
}
