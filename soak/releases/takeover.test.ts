import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/load';
import { engineImages } from '../../scripts/engine-images';
import type { ReleasedSettings } from '../../test/e2e/apps/released';
import { Row } from '../../test/e2e/contract/row';
import { ROWS } from '../../test/e2e/contract/rows';
import { startsDuring } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { Traffic } from '../../test/e2e/traffic/traffic';

const PROGRAM = 'test/e2e/apps/released';
// The products run one after the other, so they share a subnet.
const SUBNET = '172.31.96.0/24';
/** Deployment formats 3 and 4. `soak/upgrades` has format 5, for all five products. */
const CASES: readonly (readonly [ReleasedSettings['product'], string])[] = [
  ['valkey', '8d32646'],
  ['zookeeper', '8d32646'],
  ['rabbitmq', 'a9ac1bb9'],
];
const versions = new Map<string, EarlierVersion>();

/** Builds each release only once. */
async function versionAt(commit: string): Promise<EarlierVersion> {
  const version = versions.get(commit) ?? (await EarlierVersion.at(commit, { program: `${PROGRAM}.ts` }));
  versions.set(commit, version);
  return version;
}

afterAll(() => {
  for (const version of versions.values()) version.remove();
});

describe.each(CASES)('%s that %s deployed', (product, commit) => {
  const prefix = `e2e-takeover-${product}`;
  let row: Row;
  let deployment: Deployment<ReleasedSettings>;

  beforeAll(async () => {
    row = (await ROWS[product]()).ROW;
    const images = { proxy: engineImages().proxy, [product]: engineImages()[product] };
    deployment = new Deployment<ReleasedSettings>({
      prefix,
      subnet: SUBNET,
      product,
      images,
      others: ['leaver'],
    });
    deployment.use((await versionAt(commit)).compiled(PROGRAM));
    await deployment.mustApply();
  });

  afterAll(() => deployment.remove());

  it('is upgraded under traffic without loss, restarts each server at most once, and removes a user', async () => {
    const outputs = await deployment.outputs<{ endpoint: string; password: string }>();
    const leaver = { ...outputs, user: 'leaver' };
    expect(await row.errorOf(leaver)).toBeUndefined();
    const client = row.client({ ...outputs, user: 'app' });
    onTestFinished(() => client.close());
    const traffic = await Traffic.start(client);
    await traffic.goesOn();
    const said = deployment.transcript.length;
    deployment.use(join(ROOT, 'dist', `${PROGRAM}.js`));
    deployment.change({ others: [] });
    const containers = await deployment.leftovers();
    expect(containers).toContain(`${prefix}-it-1`);
    const started = await startsDuring(containers, () => deployment.mustApply());
    await expectNoLoss(`a takeover of ${product}`, traffic);
    expect(await row.errorOf(leaver)).toMatch(row.wrongPassword);

    const output = deployment.transcript.slice(said);
    console.log(`${product} started: ${started.join(', ')}`);
    for (const container of new Set(started)) {
      const starts = started.filter((each) => each === container).length;
      expect(starts, container).toBe(1);
    }
    expect(output).not.toMatch(/docker_(network|volume)\.\S+: (Creating|Modifying|Destroying)/);
    expect(await deployment.outputs()).toEqual(outputs);
  });

  it('has an empty diff and no drift then', async () => {
    const status = await deployment.brokers('status', '--verbose');
    expect(status.code, status.output).toBe(0);
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
