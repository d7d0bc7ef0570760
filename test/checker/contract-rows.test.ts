import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../docs/repository';
import { ROWS } from '../e2e/contract/rows';

it('every product that holds data of clients has a row in the contract test', () => {
  const products = readdirSync(join(ROOT, 'lib')).filter(
    (name) => name !== 'monitoring' && existsSync(join(ROOT, 'lib', name, 'product.ts')),
  );
  expect(Object.keys(ROWS).sort()).toEqual(products.sort());
});
