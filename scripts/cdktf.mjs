// `npm run cdktf -- <command> …`: runs cdktf with the environment that setup prepared for this machine.
import { join } from 'node:path';
import { converse } from './setup/command.mjs';
import { CDKTF, ROOT } from './setup/paths.mjs';
import { productsOf } from './setup/images.mjs';
import { progressTo, runMain } from './setup/report.mjs';
import { removeSavedPlans } from './setup/saved-plans.mjs';
import { setUp } from './setup/setup.mjs';
import { withSpareState } from './setup/spare-state.mjs';
import { answersFor, cdktfArguments } from './setup/cdktf-arguments.mjs';

progressTo(process.stderr);
await runMain(async () => {
  const args = process.argv.slice(2);
  const products = productsOf(args, join(ROOT, 'environments'));
  const answers = answersFor(args, process.stdin.isTTY === true);
  const environment = { ...answers, ...process.env, ...(await setUp({ products })) };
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
});
