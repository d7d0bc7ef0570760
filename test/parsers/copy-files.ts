import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';

/**
 * Copies `files` into a container by absolute path. Root owns them, and those below /opt are executable.
 * The archive has no folders, because they would overwrite the owner and mode of existing ones.
 */
export async function copyFiles(container: string, files: Readonly<Record<string, string>>): Promise<void> {
  const archive = pack();
  for (const [path, text] of Object.entries(files))
    archive.entry({ name: path.slice(1), mode: path.startsWith('/opt/') ? 0o755 : 0o644 }, text);
  archive.finalize();
  const input = await buffer(archive);
  await new DockerCommand().require(['cp', '-', `${container}:/`], 'cannot copy the files', { input });
}
