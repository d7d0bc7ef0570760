import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { must } from '../../../scripts/command';

/**
 * Writes files into a running or stopped container, readable only by root. The keys are absolute paths, whose
 * folders must exist.
 */
export async function copyInto(
  container: string,
  files: Readonly<Record<string, string | Buffer>>,
): Promise<void> {
  using root = mkdtempDisposableSync(join(tmpdir(), 'simulator-'));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root.path, path)), { recursive: true });
    writeFileSync(join(root.path, path), content, { mode: 0o600 });
    await must('docker', 'cp', join(root.path, path), `${container}:${path}`);
  }
}
