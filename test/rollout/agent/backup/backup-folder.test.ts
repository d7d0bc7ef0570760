import { compareBackupFolders } from '../../../../lib/rollout/agent/backup/backup-folder';
import { createFolder, createRepository, runWith } from './folders';

const VOLUMES = { '/etc/brokers/services/backup': '/etc/brokers', '/mnt/share': '/mounted' };

/** Compares hosts whose machines see `onMachines`, and whose sidecars see `inSidecars`. */
function compare(
  onMachines: readonly (string | undefined)[],
  inSidecars = onMachines,
): Promise<string | undefined> {
  const ask = (command: readonly string[], path: string, folder?: string): Promise<unknown> =>
    folder === undefined ? Promise.reject(new Error('no answer')) : runWith(command, path, folder);
  const sidecars = onMachines.map((folder, index) => ({
    host: `mq-${index + 1}`,
    service: {
      declared: { name: 'backup', settings: { volumes: VOLUMES } },
      engine: {
        runOnMachine: (command: readonly string[]) => ask(command, '/mnt/share', folder),
        exec: (_: string, command: readonly string[]) => ask(command, '/mounted', inSidecars[index]),
      },
    },
  }));
  return compareBackupFolders({ name: 'mq', stack: 'prod' }, sidecars as never);
}

describe('the comparison of backup folders', () => {
  it('accepts a share, and ignores a host that does not answer', async () => {
    const share = createRepository('one', { a1: 900, b2: 5 });
    expect(await compare([share, undefined, share])).toBeUndefined();
  });

  it('names the hosts of each repository, and those without one', async () => {
    const share = createRepository('one');
    expect(await compare([share, createFolder(), share, createRepository('two')])).toContain(
      '/mnt/share is not the same on all machines (one repository on mq-1, mq-3; no repository on mq-2; another repository on mq-4)',
    );
  });

  it.each([
    [30, false],
    [200, true],
  ])('reports a backup that one host does not see after %i s: %s', async (age, isReported) => {
    const folders = [createRepository('one', { a1: 900 }), createRepository('one', { a1: 900, b2: age })];
    expect((await compare(folders)) !== undefined).toBe(isReported);
  });

  it('finds a share that all machines have unmounted under their sidecars', async () => {
    const share = createRepository('one');
    expect(await compare([createFolder(), createFolder()], [share, share])).toMatch(
      /unmounted after the start of mq-1, mq-2.*restart prod HOST$/,
    );
  });
});
