// Runs cdktf for a demo. Progress goes to the terminal and the rest to a log. Files with secrets are
// temporary.
import {
  closeSync,
  createWriteStream,
  mkdtempSync,
  openSync,
  readFileSync,
  readdirSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import { cdktfArguments } from './cdktf-arguments.mjs';
import { logFile, run } from './command.mjs';
import { CDKTF, ROOT, WORK, made } from './paths.mjs';
import { say } from './report.mjs';
import { withSpareState } from './spare-state.mjs';
import { createLogFilter } from './terraform-log.mjs';

/** Runs cdktf in the project folder `cwd`. The other options are passed to `run`. */
export function cdktf(args, environment, { cwd = ROOT, ...options } = {}) {
  return withSpareState(args, cwd, () =>
    run(process.execPath, [CDKTF, ...cdktfArguments(args, environment)], {
      cwd,
      env: { ...environment, CI: '1' },
      ...options,
    }),
  );
}

/**
 * Runs cdktf with its full log in a file and its progress on the terminal. Resolves to whether it succeeded.
 */
export async function cdktfWithProgress(args, environment, { cwd } = {}) {
  const filter = createLogFilter();
  const log = createWriteStream(logFile(args[0]));
  let shown = 0;
  const { code, stdout, stderr } = await cdktf(args, environment, {
    cwd,
    onLine: (line) => {
      log.write(`${line}\n`);
      for (const text of filter(line)) {
        shown += 1;
        say(`  ${text}`);
      }
    },
  });
  log.end();
  if (code !== 0 && shown === 0) say(`${stdout}${stderr}`.trim().split('\n').slice(-20).join('\n'));
  if (code !== 0) say(`whole log: ${logFile(args[0])}`);
  return code === 0;
}

/**
 * Returns the outputs of `stack`, including sensitive ones. They pass through a temporary file that only this
 * user can read. `write` receives the options that make cdktf write that file.
 */
export async function withOutputs(stack, write) {
  removeAbandonedOutputs(stack);
  const directory = mkdtempSync(join(made(WORK), `outputs-${stack}-`));
  const remove = () => rmSync(directory, { recursive: true, force: true });
  const file = join(directory, 'outputs.json');
  closeSync(openSync(file, 'wx', 0o600));
  process.once('exit', remove);
  try {
    await write(['--outputs-file', file, '--outputs-file-include-sensitive-outputs']);
    return JSON.parse(readFileSync(file, 'utf8') || '{}')[stack] ?? {};
  } finally {
    remove();
    process.off('exit', remove);
  }
}

// Removes the output files that a killed run left behind.
function removeAbandonedOutputs(stack) {
  for (const name of readdirSync(made(WORK)).filter((entry) => entry.startsWith(`outputs-${stack}-`))) {
    rmSync(join(WORK, name), { recursive: true, force: true });
  }
}
