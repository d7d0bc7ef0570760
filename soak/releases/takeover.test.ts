import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/load';
import { engineImages } from '../../scripts/engine-images';
import type { ReleasedSettings } from '../../test/e2e/apps/released';
import { Row } from '../../test/e2e/contract/row';
import { Product, ROWS } from '../../test/e2e/contract/rows';
import { startsDuring } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { Traffic } from '../../test/e2e/traffic/traffic';

/** The first release with five products. */
const COMMIT = '8d32646';
const PROGRAM = 'test/e2e/apps/released';
// The products run one after the other, so they share a subnet.
const SUBNET = '172.31.96.0/24';
let earlier: EarlierVersion;

beforeAll(async () => {
  earlier = await EarlierVersion.at(COMMIT, { program: `${PROGRAM}.ts` });
});

afterAll(() => {
  earlier.remove();
});

describe.each(Object.keys(ROWS) as Product[])(`%s that ${COMMIT} deployed`, (product) => {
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
    deployment.use(earlier.compiled(PROGRAM));
    await deployment.mustApply();
  });

  afterAll(() => deployment.remove());

  it('is taken over under traffic, with nothing lost, at most one restart a server, and a user less', async () => {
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
    expect(started).toEqual([...new Set(started)]);
    expect(output).not.toMatch(/docker_(network|volume)\.\S+: (Creating|Modifying|Destroying)/);
    expect(await deployment.outputs()).toEqual(outputs);
  });

  it('has an empty diff and no drift then', async () => {
    const status = await deployment.brokers('status', '--verbose');
    expect(status.code, status.output).toBe(0);
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
