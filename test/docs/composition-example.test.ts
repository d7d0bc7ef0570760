import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './repository';

it('the unit tests of examples/composition pass without any program on the path', () => {
  const file = join(ROOT, 'dist/examples/composition/stacks.test.mjs');
  const { status, stdout } = spawnSync(process.execPath, ['--test', file], {
    encoding: 'utf8',
    env: { PATH: '' },
  });
  expect([status, stdout]).toEqual([0, expect.stringContaining('pass 3')]);
});
