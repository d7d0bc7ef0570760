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

const versions = new Map<string, Promise<EarlierVersion>>();

afterAll(async () => {
  for (const version of versions.values()) (await version).remove();
});

/** Deploys with the release at `commit`, and then switches to this one. */
async function deployAt(
  commit: string,
  product: ReleasedSettings['product'],
  size: Pick<ReleasedSettings, 'hosts'> = {},
): Promise<Deployment<ReleasedSettings>> {
  const build = (): Promise<EarlierVersion> => EarlierVersion.at(commit, { program: `${PROGRAM}.ts` });
  const earlier = await versions.getOrInsertComputed(commit, build);
  const images = { proxy: engineImages().proxy, [product]: engineImages()[product] };
  const place = { prefix: `e2e-before-${product}`, subnet: '172.26.191.0/24' };
  const deployment = new Deployment<ReleasedSettings>({ ...place, product, images, others: [], ...size });
  onTestFinished(() => deployment.remove());
  deployment.use(earlier.compiled(PROGRAM));
  await deployment.mustApply();
  deployment.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  return deployment;
}

// Hosts leave before the roll-out installs any script.
it.each([
  ['rabbitmq', 5, 'rabbitmqctl list_queues'],
  ['zookeeper', 5, 'zkCli ls /'],
  ['kafka', 4, 'kafka-topics --list'],
] as const)('the deploy that upgrades %s can remove hosts too', async (product, hosts, tool) => {
  const deployment = await deployAt('2523aad6', product, { hosts });
  const group = `e2e-before-${product}-it`;
  expect(await deployment.succeeds('cli', group, '--', ...tool.split(' '))).toMatch(/orders|\[.*zookeeper/);
  deployment.change({ hosts: 3, removalPolicy: 'delete' });
  await deployment.mustApply();
  expect(deployment.transcript).toContain(`${group}-${hosts} leaves`);
  expect(await deployment.succeeds('status', '--verbose')).toContain(`${group}: 3 of 3 healthy`);
  await deployment.succeeds('drill', group, '--yes');
});

// The last release, and the first one that has all products.
describe.each(['2523aad6', '8d32646'])('hosts of %s', (commit) => {
  it.each(PRODUCTS)('of %s answer status, logs, connect and a plan, and keep running', async (product) => {
    const deployment = await deployAt(commit, product);
    const group = `e2e-before-${product}-it`;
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
