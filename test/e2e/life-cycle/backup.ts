import { afterAll, beforeAll, expect } from 'vitest';
import { backupsOf } from '../backup/saved';
import { SmallFolder } from '../backup/small-folder';
import { LifeCycle } from '../contract/contract';
import { IS_SOAK, LIMIT_MILLISECONDS, soakStep, step } from '../contract/step';
import { expectStartOnlyWhenTold } from '../recovery/scenario';

/** Runs the command `restore` on the backup that the steps have taken. */
export interface Restore {
  /** Runs it without `--yes` and expects it to fail. All three functions resolve to the command's output. */
  readonly asks: () => Promise<string>;
  readonly run: (...options: readonly string[]) => Promise<string>;
  /** Restores the safety backup of the last restore. */
  readonly undo: () => Promise<string>;
}

/** Describes what the backups of a product hold. */
export interface BackupCase {
  /** Creates, by hand, the objects that the backup must restore. */
  readonly fill: () => Promise<unknown>;
  /** Matches the counts that `backup verify` prints. */
  readonly verified: RegExp;
  /** Whether `backup verify` and the restore after a mistake also run outside the soak tests. @default false */
  readonly isCheap?: boolean;
  /** Changes or deletes those objects, then restores them. */
  readonly restoreAfterMistake: (restore: Restore) => Promise<void>;
  readonly restoreIntoEmptyCluster: (restore: Restore) => Promise<void>;
}

/** Declares the steps that add a `Backup`. Returns a function that gives later steps the backup folder. */
export function backupSteps(life: LifeCycle, product: BackupCase): () => Promise<SmallFolder | undefined> {
  let folder: SmallFolder | undefined;
  afterAll(() => folder?.remove());
  let taken: Promise<Restore> | undefined;
  const backup = (): Promise<Restore> => (taken ??= take());
  // The previous release takes the backup, before the upgrade.
  if (IS_SOAK)
    beforeAll(async () => {
      await backup();
    }, LIMIT_MILLISECONDS);

  async function take(): Promise<Restore> {
    const { cluster, earlier } = life;
    const last = async (wanted: string): Promise<string> =>
      (await backupsOf(cluster)).filter(({ reason }) => reason === wanted).at(-1)?.id ?? '';
    await product.fill();
    folder = await SmallFolder.create(cluster.group.replace('e2e-', 'e2e-backups-'));
    await cluster.outputOf({ backupTo: folder.path });
    const { code, output } = await (earlier === undefined
      ? cluster.brokers('backup', 'now')
      : cluster.run(process.execPath, earlier.compiled('lib/command/main'), 'backup', 'now'));
    expect(code, output).toBe(0);
    // Select the backup by id, because the schedule also takes one at an unpredictable time.
    const words = ['restore', cluster.group, '--at', await last('command')];
    return {
      asks: () => cluster.fails(...words),
      run: (...options) => cluster.succeeds(...words, '--yes', ...options),
      undo: async () => cluster.succeeds('restore', cluster.group, '--yes', '--at', await last('restore')),
    };
  }

  const costlyStep = product.isCheap === true && !IS_SOAK ? step : soakStep;
  costlyStep('verifies a backup in a cluster that leaves nothing behind', async () => {
    await backup();
    const told = await life.cluster.succeeds('backup', 'verify');
    expect(told).toMatch(product.verified);
    const [name = 'no name'] = /verify-\w+/.exec(told) ?? [];
    expect(told).toContain(name);
    expect(await life.cluster.leftovers(name)).toEqual([]);
  });

  costlyStep('restores a backup after a mistake', async () => {
    await product.restoreAfterMistake(await backup());
    await life.cluster.succeeds('status');
  });

  step(
    'takes a backup, loses all disks, starts empty only on confirmation, and restores the backup',
    async () => {
      const restore = await backup();
      await expectStartOnlyWhenTold(life.cluster);
      await product.restoreIntoEmptyCluster(restore);
      await life.cluster.expectRoundTrip();
      await life.cluster.expectEmptyPlan();
    },
  );
  return () => backup().then(() => folder);
}
