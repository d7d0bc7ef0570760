/** Finds backup folders that the servers do not share: each writes a file, which the others must see. */
import { randomUUID } from 'node:crypto';
import { commandLine, scriptCommand } from '../../../machine/agent/commands';
import { backupFoldersOf } from '../../../machine/agent/mounts';
import { ReachedMachine } from '../../../machine/agent/pool/pool';
import { DeclaredPoolGroup, servicesAt } from '../../../machine/agent/pool/request';
import { SHARE_FIX } from '../../../rollout/agent/backup/backup-folder';
import { lastLine } from '../../../rollout/agent/engine/engine';
import { Finding, notChecked, ok, Verdict, warning } from '../../../rollout/agent/findings';

/** A share whose server is down does not answer. */
const LIMIT = { limitSeconds: 20 };

type Server = Pick<ReachedMachine, 'machine' | 'login' | 'address'>;

/** Only warns, because a cluster whose share is not mounted must still be able to deploy. Leaves no file. */
export async function backupFolderFindings(
  groups: readonly DeclaredPoolGroup[],
  servers: readonly Server[],
): Promise<readonly Finding[]> {
  // Clusters on different servers may have different shares at one path.
  const shares = new Map<string, { readonly folder: string; readonly users: readonly Server[] }>();
  for (const group of groups) {
    const [folder] = backupFoldersOf(group.hosts.flatMap(({ services }) => services));
    const users = servers.filter(({ address }) => backupFoldersOf(servicesAt([group], address)).length > 0);
    if (folder !== undefined && users.length > 1)
      shares.set([folder, ...users.map(({ login }) => login)].join(), { folder, users });
  }
  return (
    await Promise.all([...shares.values()].map(({ folder, users }) => checkFolder(folder, users)))
  ).flat();
}

async function checkFolder(folder: string, servers: readonly Server[]): Promise<readonly Finding[]> {
  const files = await Promise.all(
    servers.map(async (server) => {
      const name = `.cdktf-brokers-check-${randomUUID()}`;
      const write = scriptCommand('ssh-shared-folder', 'write', folder, name);
      return { ...server, name, written: await server.machine.exec(write, LIMIT) };
    }),
  );
  const present = files.filter(({ written }) => written.code === 0);
  const judge = async ({ machine, written }: (typeof files)[number]): Promise<Verdict> => {
    if (written.code !== 0)
      return warning(
        `cannot write to ${folder}: ${lastLine(written.stderr)}`,
        'let root write to that folder',
      );
    const find = scriptCommand('ssh-shared-folder', 'find', folder, ...present.map(({ name }) => name));
    const { code, stdout, stderr } = await machine.exec(find, LIMIT);
    if (code !== 0) return notChecked(`${folder} cannot be read: ${lastLine(stderr)}`, 'check its mount');
    const others = present.filter(({ name }) => !stdout.includes(name)).map(({ login }) => login);
    if (others.length > 0)
      return warning(`the backup folder ${folder} is not the same as on ${others.join(', ')}`, SHARE_FIX);
    return present.length === files.length
      ? ok(`the servers share the backup folder ${folder}`)
      : notChecked(`whether all servers share ${folder}`, 'let all of them write to it');
  };
  try {
    return await Promise.all(
      files.map(async (file) => ({ ...(await judge(file)), topic: 'backups', machine: file.login })),
    );
  } finally {
    await Promise.allSettled(
      present.map(({ machine, written }) =>
        machine.exec(commandLine('rm', '-f', written.stdout.trim()), LIMIT),
      ),
    );
  }
}
