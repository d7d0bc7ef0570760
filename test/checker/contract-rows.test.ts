import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../docs/repository';
import { ROWS } from '../e2e/contract/rows';

/** Folders of `lib` that hold no product. */
const SHARED = ['alicloud', 'certificates', 'command', 'core', 'diagram', 'docker', 'proxy', 'rollout'];

it('every product of the library has a row in the contract test', () => {
  const folders = readdirSync(join(ROOT, 'lib'), { withFileTypes: true }).filter((each) =>
    each.isDirectory(),
  );
  const products = folders.map(({ name }) => name).filter((name) => !SHARED.includes(name));
  expect(Object.keys(ROWS).sort()).toEqual(products.sort());
});
