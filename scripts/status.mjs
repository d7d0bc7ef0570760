// `npm run status -- STACK`: shows the health of a stack's hosts, using the environment from setup.
import { join } from 'node:path';
import { converse } from './setup/command.mjs';
import { ROOT } from './setup/paths.mjs';
import { progressTo, runMain } from './setup/report.mjs';
import { setUp } from './setup/setup.mjs';

progressTo(process.stderr);
await runMain(async () => {
  const environment = await setUp({ engine: false });
  const command = join(ROOT, 'dist/lib/command/main.js');
  return converse(process.execPath, [command, 'status', ...process.argv.slice(2)], environment);
});
