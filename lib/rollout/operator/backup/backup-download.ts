/** Copies a backup from the folder of one machine to this computer. */
import { randomUUID } from 'node:crypto';
import { SCRIPTS_DIRECTORY } from '../../../core/model/hosts/service';
import { AgentError } from '../../agent/agent-error';
import { PlacedService } from '../reached-group';
import { answerOf } from './sidecar-command';

const MIB = 1024 * 1024;
const DIRECT = { partBytes: 32 * MIB, maxMiB: 2048 };
/** Cloud Assistant keeps 24 KB of a command's output, and each command counts against a daily quota. */
const WITH_QUOTA = { partBytes: 8192, maxMiB: 2 };

/**
 * Reads `file` of the backup `id`.
 * @param repository its path in the sidecar
 * @throws AgentError when the backup cannot be read, or is too large
 */
export async function downloadBackup(
  sidecar: PlacedService,
  { repository, id, file }: Readonly<Record<'repository' | 'id' | 'file', string>>,
): Promise<Buffer> {
  const { partBytes, maxMiB } = sidecar.service.hasCommandQuota ? WITH_QUOTA : DIRECT;
  const copy = `/var/tmp/backup-${randomUUID()}`;
  const run = (...args: readonly string[]): Promise<string> =>
    answerOf(sidecar, [`${SCRIPTS_DIRECTORY}/backup-file`, copy, ...args]);
  try {
    const size = Number(await run('extract', repository, id, file));
    if (size > maxMiB * MIB)
      throw new AgentError(
        `The backup ${id} has over ${maxMiB} MiB, which is too large to copy from ${sidecar.host}. ` +
          'Copy its repository to a share that all machines mount at the backup folder, or use a bucket.',
      );
    const bytes = Buffer.alloc(size);
    for (let start = 0; start < size; start += partBytes) {
      const written = bytes.write(await run('read', String(start), String(partBytes)), start, 'base64');
      if (written !== Math.min(partBytes, size - start))
        throw new AgentError(`${sidecar.host}: the copy of the backup ${id} is incomplete`);
    }
    return bytes;
  } finally {
    await run('remove').catch(() => undefined);
  }
}
