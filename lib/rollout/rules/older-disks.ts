/**
 * Starts the hosts whose data disks were rolled back.
 * Older disks that start together form a majority, which overwrites the data that only newer disks have.
 */
import { IDiskControl, RollOutError } from './control';
import { mergeEqualErrors } from './equal-errors';
import { awaitAndListProblems, lines } from './readiness';
import { runWithErrorLabel, Run, inParallel, targetsOf } from './targets';

/** A host that waits. */
interface OlderHost {
  readonly name: string;
  readonly disk: IDiskControl;
  /** In seconds since 1970, or 0 if unknown. */
  readonly time: number;
}

/**
 * Lets one older disk catch up, which loses nothing.
 * @param stack names the stack in the advice
 * @throws RollOutError for several older disks, before any starts
 */
export async function admitOneOlderDisk(run: Run, stack: string): Promise<void> {
  const older = await olderHosts(run);
  if (older.length <= 1) return admit(run, older);
  const { name } = run.group;
  throw new RollOutError(
    [
      lines(
        `${name}: these hosts are waiting because their data disks were rolled back:`,
        older.map(describe),
      ),
      'Starting them together would lose confirmed messages. Messages that only these disks had since their snapshots are already lost.',
      `To keep everything on the newest disk, start them in order: npx cdktf-brokers admit ${stack} ${name}`,
    ].join('\n'),
  );
}

/**
 * Starts all older disks in the order that keeps the most data.
 * @throws RollOutError when hosts are not healthy in time
 */
export async function admitOlderDisks(run: Run): Promise<void> {
  const older = await olderHosts(run);
  if (older.length === 0) run.io.print(`${run.group.name}: no data disk was rolled back`);
  await admit(run, older);
}

/** Lists the newest disk first. */
async function olderHosts({ group }: Run): Promise<readonly OlderHost[]> {
  const asked = await inParallel(group.hosts, async ({ name, disk, unreachable }) => {
    if (disk === undefined || unreachable !== undefined) return [];
    const time = await runWithErrorLabel(name, () => disk.readRollbackTime());
    return time === undefined ? [] : [{ name, disk, time }];
  });
  return asked.flat().sort((one, other) => other.time - one.time);
}

/**
 * Starts just enough hosts for a majority, which then needs the vote of the newest disk.
 * Starts each further host only while the previous ones are healthy.
 */
async function admit(run: Run, older: readonly OlderHost[]): Promise<void> {
  const { group, io } = run;
  if (older.length === 0) return;
  const away = group.hosts.flatMap(({ unreachable }) => unreachable ?? []);
  if (away.length > 0)
    throw new RollOutError(lines('a disk was rolled back, and these hosts may have newer data:', away));
  for (const [index, host] of older.entries()) {
    const waiting = older.slice(index).map(({ name }) => name);
    if (group.hosts.length - waiting.length > group.hosts.length / 2) await awaitOthers(run, waiting);
    io.print(`${describe(host)}, and starts now`);
    await runWithErrorLabel(host.name, () => host.disk.accept());
  }
  await awaitOthers(run, []);
}

async function awaitOthers(run: Run, waiting: readonly string[]): Promise<void> {
  const others = targetsOf(run.group).filter(({ host }) => !waiting.includes(host));
  const problems = await awaitAndListProblems(run, others, waiting);
  const consequence =
    waiting.length === 0 ? '' : `, so the older disks of ${waiting.join(', ')} were not started`;
  if (problems.length > 0)
    throw new RollOutError(
      lines(`${run.group.name} is not healthy${consequence}:`, mergeEqualErrors(problems)),
    );
}

function describe({ name, time }: OlderHost): string {
  const moment = time === 0 ? 'an unknown time' : new Date(time * 1000).toISOString().replace('.000', '');
  return `${name}: has the data from ${moment}`;
}
