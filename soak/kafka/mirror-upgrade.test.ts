// Upgrades a mirror of release 0.6, which did not compare its source with its target.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ROOT } from '../../scripts/load';
import { MirroredSettings } from '../../test/e2e/apps/mirrored-kafka';
import { PREVIOUS_FLAGS } from '../../test/e2e/contract/upgrade';
import { KafkaLogin, runJob } from '../../test/e2e/kafka/client-process';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { provideImages } from '../../test/e2e/support/test-images';
import { expectMirrored } from '../support/mirrored-records';

const [PREFIX, APP] = ['e2e-kmu', 'mirrored-kafka'];
/** The exit code of `status` for healthy hosts that a deploy would change. */
const FILES_DIFFER = 3;
const SERVERS = ['new', 'far'].flatMap((id) => [`${PREFIX}-${id}-1-broker`, `${PREFIX}-${id}-1-controller`]);
const deployment = new Deployment<MirroredSettings>(
  { prefix: PREFIX, subnet: '172.31.145.0/24', hasSecond: true },
  APP,
);
let earlier: EarlierVersion;

const readLogins = (): Promise<Record<'new' | 'far', KafkaLogin>> => deployment.outputs();

async function expectCopied(): Promise<void> {
  const logins = await readLogins();
  await expectMirrored(logins.new, logins.far, { count: 1000, seconds: 120 });
}

beforeAll(async () => {
  await provideImages();
  earlier = await EarlierVersion.at('19938ff6', { apps: [APP] });
  deployment.use(earlier.app, APP);
  deployment.setContext(PREVIOUS_FLAGS);
  await deployment.mustApply();
  await expectCopied();
  deployment.use(`${ROOT}/dist/test/e2e/app.js`, APP);
});

afterAll(async () => {
  await deployment.remove();
  earlier.remove();
});

it("is healthy in today's status, which does not disturb it", async () => {
  expect(await deployment.plan()).toMatchObject({ code: 0 });
  const { code, output } = await deployment.brokers('status', '--verbose');
  expect(output).toContain(`${PREFIX}-far-mirror-near is healthy`);
  expect(code, output).toBe(FILES_DIFFER);
  await expectCopied();
});

it('goes on without a duplicate after an interrupted deploy that restarts no broker, and counts its records', async () => {
  const before = await containers(SERVERS);
  await deployment.deployUntil(/far-mirror-near-1\S*: (kill|die)/);
  await runJob((await readLogins()).new, 'fill orders 1000 100 0 plain');
  await deployment.mustApply();
  expect(await containers(SERVERS)).toEqual(before);
  await expectCopied();
  await expect.poll(() => deployment.succeeds('status'), { timeout: 120_000 }).toMatch(/ 0 records to copy/);
});
