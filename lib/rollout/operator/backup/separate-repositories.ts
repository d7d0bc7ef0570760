/** Combines the repositories of hosts whose backup folders are not one share. */
import { PlacedService } from '../reached-group';
import type { StoredBackup } from './stored-backup';

/** The backups that one sidecar has found. */
export interface Listing {
  readonly sidecar: PlacedService;
  readonly backups: readonly StoredBackup[];
}

/** Lists each backup once, the oldest first. One that not all hosts have names those that do. */
export function mergeListings(listings: readonly Listing[]): readonly StoredBackup[] {
  const byId = new Map(listings.flatMap(({ backups }) => backups.map((each) => [each.id, each] as const)));
  return [...byId.values()]
    .sort((one, other) => one.time - other.time)
    .map((backup) => {
      const hosts = listings.filter((each) => hasBackup(each, backup.id)).map(({ sidecar }) => sidecar.host);
      return hosts.length < listings.length ? { ...backup, hosts } : backup;
    });
}

/** Keeps one of the listings that have the same backups. */
export function distinctListings(listings: readonly Listing[]): readonly Listing[] {
  const keys = listings.map(({ backups }) => backups.map(({ id }) => id).join());
  return listings.filter((_, index) => keys.indexOf(keys[index] ?? '') === index);
}

export function hasBackup({ backups }: Listing, id: string): boolean {
  return backups.some((each) => each.id === id);
}
