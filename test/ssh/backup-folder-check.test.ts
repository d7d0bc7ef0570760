import { readdirSync } from 'node:fs';
import { backupFolderFindings } from '../../lib/ssh/agent/check/backup-folder-check';
import { createFolder, runWith } from '../rollout/agent/backup/folders';

const SIDECAR = { name: 'backup', settings: { volumes: { '/mnt/share/brokers': '/mounted' } } };

/** Checks servers that have `mounts` at /mnt/share, in which the backup folder does not exist yet. */
async function check(mounts: readonly string[]): Promise<readonly string[]> {
  const servers = mounts.map((mount, index) => ({
    login: `server-${index + 1}`,
    address: `10.0.0.${index + 1}`,
    machine: { exec: (command: string) => runWith(['sh', '-c', command], '/mnt/share', mount) },
  }));
  const groups = [{ hosts: servers.map(({ address }) => ({ address, services: [SIDECAR] })) }];
  const findings = await backupFolderFindings(groups as never, servers as never);
  expect(mounts.flatMap((mount) => readdirSync(mount))).toEqual([]);
  return findings.map(
    ({ verdict, text }) => `${verdict}: ${text.replace('the backup folder /mnt/share/brokers', 'it')}`,
  );
}

describe('the check of the backup folder', () => {
  it('passes for a share', async () => {
    const share = createFolder();
    expect(await check([share, share])).toEqual(['ok: the servers share it', 'ok: the servers share it']);
  });

  it('warns of a server without the mount', async () => {
    const share = createFolder();
    expect(await check([createFolder(), share, share])).toEqual([
      'warning: it is not the same as on server-2, server-3',
      'warning: it is not the same as on server-1',
      'warning: it is not the same as on server-1',
    ]);
  });

  it('says nothing of a single server', async () => {
    expect(await check([createFolder()])).toEqual([]);
  });
});
