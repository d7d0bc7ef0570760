// Runs this release's commands on hosts that still have the scripts and files of an earlier release.
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { engineImages } from '../../scripts/engine-images';
import { ROOT } from '../../scripts/load';
import type { ReleasedSettings } from '../../test/e2e/apps/released';
import { startsDuring } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';

const PROGRAM = 'test/e2e/apps/released';
const PRODUCTS = ['rabbitmq', 'valkey', 'zookeeper', 'kafka', 'rocketmq'] as const;

// The last release, and the first one that has all products.
describe.each(['2523aad6', '8d32646'])('hosts of %s', (commit) => {
  let built: Promise<EarlierVersion> | undefined;
  afterAll(async () => (await built)?.remove());

  it.each(PRODUCTS)('of %s answer status, logs, connect and a plan, and keep running', async (product) => {
    built ??= EarlierVersion.at(commit, { program: `${PROGRAM}.ts` });
    const prefix = `e2e-before-${product}`;
    const images = { proxy: engineImages().proxy, [product]: engineImages()[product] };
    const settings = { prefix, subnet: '172.26.191.0/24', product, images, others: [] };
    const deployment = new Deployment<ReleasedSettings>(settings);
    onTestFinished(() => deployment.remove());
    deployment.use((await built).compiled(PROGRAM));
    await deployment.mustApply();
    deployment.use(join(ROOT, 'dist', `${PROGRAM}.js`));
    const group = `${prefix}-it`;
    const started = await startsDuring(await deployment.leftovers(), async () => {
      const { output } = await deployment.brokers('status', '--verbose');
      expect(output).toContain(`${group} is healthy`);
      expect(output).not.toMatch(/Traceback|No such file|does not answer/);
      expect(await deployment.succeeds('logs', `${group}-1`)).toMatch(/\d\d:\d\d/);
      expect(await deployment.succeeds('connect', group, '--user=app')).toContain('172.26.191.');
      const plan = await deployment.plan();
      expect(plan.output).toContain('checksum of scripts');
      expect(plan.output).not.toContain('will fail');
    });
    expect(started).toEqual([]);
  });
});
