import { spawnSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/load';
import { createTestFolder } from '../../written-stack';

const PROGRAM = `import('./scripts/suites/unit-tools.mjs')
  .then(({ findUnrunnableTests }) => findUnrunnableTests())
  .then((paths) => console.log(paths.join('\\n')))`;

/** Prints what is left out on a computer whose only working programs are `names`. */
function findWith(names: readonly string[], variables: NodeJS.ProcessEnv = {}): readonly string[] {
  const folder = createTestFolder();
  symlinkSync('/bin/sh', join(folder, 'sh'));
  for (const name of names) writeFileSync(join(folder, name), '#!/bin/sh\n', { mode: 0o755 });
  const options = { cwd: ROOT, env: { PATH: folder, ...variables }, encoding: 'utf8' } as const;
  return spawnSync(process.execPath, ['--eval', PROGRAM], options).stdout.trim().split('\n');
}

it('npm test leaves out the unit tests that need a missing tool, also through a helper, and says so', () => {
  const lines = findWith(['python3', 'openssl', 'grep']);
  expect(lines[0]).toMatch(
    /^Leaves out \d+ files of unit tests, which need a Linux host's Bash and GNU tools/,
  );
  expect(lines).toContain('test/decisions/valkey.test.ts');
  expect(lines).toContain('test/decisions/rabbitmq-scripts.test.ts');
  expect(lines).not.toContain('test/decisions/python.test.ts');
  expect(lines).not.toContain('test/docker/publish.test.ts');
  expect(findWith(['openssl', 'grep'])).toContain('test/decisions/python.test.ts');
});

it('CI leaves out none', () => {
  expect(findWith([], { CI: 'true' })).toEqual(['']);
});
