import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { findExecutable } from '../../../../lib/core/terraform/cli/executable';
import { createTestFolder } from '../../../written-stack';

it('skips a file on the PATH that is not executable', () => {
  const [first, second] = [createTestFolder(), createTestFolder()];
  writeFileSync(join(first, 'terraform'), '', { mode: 0o644 });
  writeFileSync(join(second, 'terraform'), '', { mode: 0o755 });
  expect(findExecutable('terraform', { PATH: first + delimiter + second })).toBe(join(second, 'terraform'));
});
