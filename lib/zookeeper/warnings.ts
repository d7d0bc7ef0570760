import { heapWarning, keptWritesWarning } from './config/heap';
import { unknownNameWarnings } from './config/known-properties';
import { tickWarnings } from './config/zoo-cfg';
import { ZooKeeperSettings } from './settings';

const OPEN_ACCESS =
  'anonymousClients is true: whoever reaches a member may read and change every znode that no ACL protects';

/** Lists what may go wrong with `settings`, although they can be deployed. */
export function warningsOf(settings: ZooKeeperSettings): readonly string[] {
  const { anonymousClients, memoryMiB, properties } = settings;
  return [
    anonymousClients ? OPEN_ACCESS : undefined,
    heapWarning(memoryMiB, properties),
    keptWritesWarning(properties),
    ...tickWarnings(properties),
    ...unknownNameWarnings(properties),
  ].filter((warning) => warning !== undefined);
}
