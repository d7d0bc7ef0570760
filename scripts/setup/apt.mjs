// Installs Debian and Ubuntu packages.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { logFile, must, run } from './command.mjs';
import { step } from './report.mjs';

const QUIET = { DEBIAN_FRONTEND: 'noninteractive', NEEDRESTART_MODE: 'a', LC_ALL: 'C' };
const LOG = 'apt';
/** apt finishes even if a parallel task fails, because half-installed packages would block later installs. */
const OPTIONS = { output: LOG, env: QUIET, anyway: true };
/** How long to wait while another program, such as a daily upgrade, holds an apt lock. */
const LOCK_SECONDS = 600;
const ASK_AGAIN_SECONDS = 2;

/** The promise of `apt-get update`, which runs only once per process. */
let updated;

/**
 * Installs `packages`, and those of `wanted` that the distribution has. Installed packages are not upgraded.
 */
export async function installPackages(packages, wanted = []) {
  await step(
    `packages: installing ${packages.join(', ')}`,
    async () => {
      // Ignore a failed update: the broken source may not be needed. If it is, the installation fails.
      await (updated ??= whileLocked(() => run('apt-get', ['update'], OPTIONS)));
      const known = [];
      for (const name of wanted) {
        if ((await run('apt-cache', ['show', name])).code === 0) known.push(name);
      }
      const install = [
        'install',
        '-y',
        '--no-install-recommends',
        '--no-upgrade',
        '-o',
        `DPkg::Lock::Timeout=${LOCK_SECONDS}`,
      ];
      const sentence = `apt-get could not install ${packages.join(', ')}: install them yourself, then run this again`;
      await whileLocked(() => must('apt-get', [...install, ...packages, ...known], sentence, OPTIONS));
    },
    '30 s',
  );
}

// Retries while apt is locked. apt itself waits for dpkg's locks, but not for those of its lists and
// archives.
async function whileLocked(attempt) {
  const deadline = Date.now() + LOCK_SECONDS * 1000;
  for (;;) {
    const before = existsSync(logFile(LOG)) ? statSync(logFile(LOG)).size : 0;
    let failed;
    const result = await attempt().catch((error) => {
      failed = error;
    });
    const locked = readFileSync(logFile(LOG)).subarray(before).includes('Could not get lock');
    if (locked && Date.now() < deadline) {
      await setTimeout(ASK_AGAIN_SECONDS * 1000);
      continue;
    }
    if (failed !== undefined) throw failed;
    return result;
  }
}
