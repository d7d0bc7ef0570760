import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { LIMITS } from '../../core/model/input-limits';
import { readTextFile } from '../../core/model/text/text-file';
import { AgentError } from '../agent/agent-error';

/**
 * Reads a file that the user supplies for a restore. Packs a folder into a `tar` archive.
 * @throws AgentError when it cannot be read or is too large, and for a JSON file that is not in UTF-8
 */
export async function suppliedFile(path: string): Promise<Buffer> {
  try {
    if (/\.json$/i.test(path)) return Buffer.from(readTextFile(path, LIMITS.definitionsBytes, 'JSON'));
    const isFolder = statSync(path).isDirectory();
    const names = isFolder ? readdirSync(path, { recursive: true, encoding: 'utf8' }).sort() : [''];
    const files = names.filter((name) => statSync(join(path, name)).isFile());
    const bytes = files.reduce((sum, name) => sum + statSync(join(path, name)).size, 0);
    if (bytes >= LIMITS.restoreBytes) throw new Error(`it must have less than 2 GiB, got ${bytes} bytes`);
    if (!isFolder) return readFileSync(path);
    const archive = pack();
    for (const name of files)
      archive.entry({ name: name.replaceAll('\\', '/') }, readFileSync(join(path, name)));
    archive.finalize();
    return await buffer(archive);
  } catch (error) {
    throw new AgentError(`Cannot read ${path}: ${(error as Error).message}`);
  }
}
