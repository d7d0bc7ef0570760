/** Deletes from the repository of a group. */
import { RollOutIo } from '../../rules/control';
import { ReachedGroup } from '../reached-group';
import { Backups } from './backups';

/** @throws AgentError when the target rejects the request */
export async function deleteBackups(
  group: ReachedGroup,
  ids: readonly string[],
  io: RollOutIo,
): Promise<void> {
  const backups = new Backups(group);
  await backups.delete(ids);
  await backups.runInAll('look');
  io.print(`${group.declared.name}: deleted ${ids.join(', ')}`);
}

/**
 * Removes the damaged data. A new backup stores the cluster's data again, which repairs older backups that
 * share it.
 * @throws AgentError when no backup can be taken, or damage remains
 */
export async function repairBackups(group: ReachedGroup, io: RollOutIo): Promise<void> {
  const [backups, { name }] = [new Backups(group), group.declared];
  io.print(`${name}: reading all backups`);
  await backups.change('salvage');
  const before = await backups.list(name);
  io.print(`${name}: ${(await backups.take('repair')).host} has taken a backup`);
  await backups.change('drop-unreadable');
  await backups.runInAll('look', 'repaired');
  const left = new Set((await backups.list(name)).map(({ id }) => id));
  for (const { id, time } of before.filter((each) => !left.has(each.id)))
    io.print(`${name}: deleted the unreadable backup ${id} of ${new Date(time * 1000).toISOString()}`);
  io.print(`${name}: all ${left.size} backups are readable`);
}
