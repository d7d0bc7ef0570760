// @ts-check
// Starts vitest as the leader of a process group, and passes SIGTERM on to that group. When the runner is
// killed, the kernel signals only this process. Its workers would otherwise keep deploying during the next
// run.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../setup/paths.mjs';

// With Linux's autogroup scheduling, each test file would get as much CPU as all containers together, and
// starve the servers that it waits for. So lower the priority of this process's group.
await writeFile('/proc/self/autogroup', '5').catch(() => undefined);
// The kernel may repeat the signal for each thread of the runner, so keep listening until the group has it.
process.on('SIGTERM', function forward() {
  process.kill(-process.pid, 'SIGTERM');
  process.off('SIGTERM', forward);
  process.kill(process.pid, 'SIGTERM');
});
await import(pathToFileURL(join(ROOT, 'node_modules/vitest/vitest.mjs')).href);
