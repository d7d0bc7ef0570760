import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './repository';

it('the lock file has no download URLs, so it installs from any registry', () => {
  const lock = readFileSync(join(ROOT, 'package-lock.json'), 'utf8');
  expect(lock).toMatch(/"resolved": "providers\//); // a workspace path is not a URL
  expect(lock).not.toMatch(/"resolved": "(?!providers\/|simulator"|tools")/);
});
