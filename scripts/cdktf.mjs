// `npm run cdktf -- <command> …`: runs cdktf with the environment that setup prepared for this machine.
import { join } from 'node:path';
import { converse } from './setup/command.mjs';
import { CDKTF, ROOT } from './setup/paths.mjs';
import { productsOf } from './setup/images.mjs';
import { replacedHost, withVariables } from './setup/replaced-machine.mjs';
import { progressTo, runMain } from './setup/report.mjs';
import { removeSavedPlans } from './setup/saved-plans.mjs';
import { setUp } from './setup/setup.mjs';
import { withSpareState } from './setup/spare-state.mjs';
import { answersFor, cdktfArguments } from './setup/cdktf-arguments.mjs';

progressTo(process.stderr);
await runMain(async () => {
  const { args, runs } = replacedHost(process.argv.slice(2));
  const products = productsOf(args, join(ROOT, 'environments'));
  const answers = answersFor(args, process.stdin.isTTY === true);
  const environment = { ...answers, ...process.env, ...(await setUp({ products })) };
  if (runs === undefined) return cdktf(args, environment);
  for (const run of runs) {
    const code = await withSpareState(args, ROOT, () =>
      converse(
        process.execPath,
        [join(ROOT, 'dist/lib/command/main.js'), ...run],
        withVariables(args, environment),
      ),
    );
    if (code !== 0) return code;
  }
  return 0;
});

/** Resolves to the exit code. */
async function cdktf(args, environment) {
  try {
    return await withSpareState(args, ROOT, () =>
      converse(
        process.execPath,
        [CDKTF, ...cdktfArguments(args, environment)],
        process.stdout.isTTY ? environment : { ...environment, CI: '1' }, // no spinner in a file
      ),
    );
  } finally {
    removeSavedPlans(join(ROOT, 'cdktf.out'));
  }
}
