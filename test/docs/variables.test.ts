import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './repository';

/** Variables of agents, containers and the bundle's launcher, examples of overrides, and a constant. */
const INTERNAL =
  /^BROKERS_(INPUT|KEPT_MACHINE|NEW_SYSTEM_DISK|LEAVES_DRIFT|ONLY_USERS|REPLACED_HOST|VALUE_|BUNDLE|\w+_PORT|PROD_\w+|PROPS)$/;

it('the table of variables has all that the library reads from users', () => {
  const args = ['grep', '-ohE', 'BROKERS_[A-Z_]+', 'lib'];
  const read = execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim().split('\n');
  const [, table = ''] = readFileSync(join(ROOT, 'docs/pipelines.md'), 'utf8').split('## Variables');
  expect(new Set(table.match(/BROKERS_[A-Z_]+/g))).toEqual(
    new Set(read.filter((name) => !INTERNAL.test(name))),
  );
});
