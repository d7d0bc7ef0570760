import { afterAll, beforeAll, it } from 'vitest';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { Product } from '../../test/e2e/contract/rows';
import { expectRecovery, Round } from '../../test/e2e/recovery/scenario';

const ROUNDS: readonly (Round & { readonly title: string })[] = [
  { title: 'the disk of the host that died last', emptied: 3 },
  { title: 'the same disk, while the only full replica starts late', emptied: 3, late: 2 },
  { title: 'the disk of the second host, while the only full replica starts late', emptied: 2, late: 3 },
  { title: 'the disk of the host that died first', emptied: 1 },
];

/**
 * Declares the tests in which hosts fail one after another, a disk is emptied, and the advice of `status` is
 * followed.
 */
export function testRecovery(product: Product, subnet: string): void {
  let cluster: DeployedRow;

  beforeAll(async () => {
    cluster = await DeployedRow.of(product, { prefix: `e2e-recovery-${product}`, subnet });
    await cluster.mustApply();
  });
  afterAll(() => cluster.remove());

  it.for(ROUNDS)('loses nothing with $title', (round) => expectRecovery(cluster, round));
}
