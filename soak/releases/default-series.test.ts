// Upgrades clusters whose code sets no version from release 0.7.0, which had other default series.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/load';
import { backupsOf } from '../../test/e2e/backup/saved';
import { SmallFolder } from '../../test/e2e/backup/small-folder';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { expectUpgrade } from '../../test/e2e/contract/upgrade';
import { startsDuring } from '../../test/e2e/support/containers';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';

let earlier: EarlierVersion;

beforeAll(async () => {
  earlier = await EarlierVersion.at('2523aad6', { apps: ['contract'] });
});

afterAll(() => {
  earlier.remove();
});

it.each([
  { product: 'zookeeper', name: 'ZooKeeper', from: '3.9', to: '3.10' },
  { product: 'valkey', name: 'Valkey', from: '8.1', to: '9.1' },
] as const)(
  'keeps $name $from until the code sets $to, and then restores the earlier backup',
  { timeout: 2_400_000 },
  async ({ product, name, from, to }) => {
    const folder = await SmallFolder.create('e2e-backups-default-series');
    onTestFinished(() => folder.remove());
    const place = { prefix: 'e2e-default-series', subnet: '172.26.213.0/24' };
    const cluster = await DeployedRow.of(product, { ...place, backupTo: folder.path });
    onTestFinished(() => cluster.remove());
    const listSeries = async (): Promise<ReadonlySet<string>> =>
      new Set((await cluster.succeeds('versions')).match(new RegExp(`(?<=${name} +)\\d+\\.\\d+`, 'g')));
    cluster.use(earlier.app, 'contract');
    await cluster.mustApply();
    await cluster.expectRoundTrip();
    const saved = await cluster.run(process.execPath, earlier.compiled('lib/command/main'), 'backup', 'now');
    expect(saved.code, saved.output).toBe(0);

    cluster.use(join(ROOT, 'dist/test/e2e/app.js'), 'contract');
    const started = await startsDuring(await cluster.leftovers(), async () => {
      const error = (await cluster.errorOf({})).replace(/\s+/g, ' ');
      expect(error).toContain(`add the line version: ${name}Version.of('${from}')`);
    });
    expect(started).toEqual([]);

    cluster.change({ series: from });
    await expectUpgrade(cluster);
    expect(await listSeries()).toEqual(new Set([from]));

    await cluster.underTraffic(`an upgrade to ${to}`, () => cluster.outputOf({ series: to }));
    expect(await listSeries()).toEqual(new Set([to]));
    const { id = '' } = (await backupsOf(cluster)).find(({ reason }) => reason === 'command') ?? {};
    const restored = await cluster.succeeds('restore', cluster.group, '--at', id, '--yes');
    expect(restored).toMatch(/: ([1-9]\d*) restored, \1 recorded/);
    await cluster.expectRoundTrip();
    await cluster.succeeds('status');
  },
);
