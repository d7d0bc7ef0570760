import { afterAll, beforeAll, expect, it } from 'vitest';
import { engineImages } from '../../scripts/engine-images';
import type { ProtectedSettings } from './apps/protected';
import { Deployment } from './support/deployment';

const PROTECTED = { deletionProtection: true, names: ['it'], network: 'network' };
const deployment = new Deployment<ProtectedSettings>(
  {
    prefix: 'e2e-protected',
    subnet: '172.31.98.0/24',
    images: { valkey: engineImages().valkey },
    ...PROTECTED,
  },
  'protected',
);
let before: readonly string[];

beforeAll(async () => {
  await deployment.mustApply();
  before = await deployment.leftovers();
});

afterAll(() => deployment.remove());

it.each([
  ['renames the cluster', { names: ['other'] }],
  ['removes the cluster', { names: [] }],
  ['renames the network, which would replace the volumes', { network: 'other' }],
  ['lifts the protection and removes the cluster at once', { names: [], deletionProtection: false }],
])('a deploy that %s is rejected before any change', async (_, change) => {
  deployment.change({ ...PROTECTED, ...change });
  const { code, output } = await deployment.apply();
  expect(output).toContain('prevent_destroy');
  expect(code).toBe(1);
  expect(await deployment.leftovers()).toEqual(before);
});

it('a destroy is rejected, until a deploy has lifted the protection', async () => {
  deployment.change(PROTECTED);
  expect((await deployment.applyDestroy()).output).toContain('prevent_destroy');
  expect(await deployment.leftovers()).toEqual(before);
  deployment.change({ deletionProtection: false });
  await deployment.mustApply();
  expect(await deployment.applyDestroy()).toMatchObject({ code: 0 });
  expect(await deployment.leftovers()).toEqual([]);
});
