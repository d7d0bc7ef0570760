import { spawnSync } from 'node:child_process';
import { ROOT } from '../docs/repository';

it('the API report has the public signatures of all entries', () => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['scripts/api.mjs', '--check'], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  expect(status, stdout + stderr).toBe(0);
});
