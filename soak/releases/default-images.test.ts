import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/load';
import { backupsOf } from '../../test/e2e/backup/saved';
import { SmallFolder } from '../../test/e2e/backup/small-folder';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { ServersSite } from '../../test/e2e/contract/servers-site';
import { expectUpgrade } from '../../test/e2e/contract/upgrade';
import { EcsProd } from '../../test/e2e/ecs/prod';
import { findPushedName, publishRelease } from '../../test/e2e/ecs/release';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { expectOneStartEach, listPurchases } from './machine-changes';

/** The last release with other images. */
const COMMIT = '6828eb98';
const APP = join(ROOT, 'dist/test/e2e/app.js');
const SUBNET = '172.26.84.0/24';
/** The account check of that release rejects an instance type that takes only ESSDs. */
const WRONG_CHECK = 'disks';

let earlier: EarlierVersion;

beforeAll(async () => {
  earlier = await EarlierVersion.at(COMMIT, { onEngine: false, apps: ['contract'] });
});

afterAll(() => {
  earlier.remove();
});

describe(`an upgrade from ${COMMIT} with the package's images`, { timeout: 2_400_000 }, () => {
  it('restarts each sidecar once, and keeps the metrics and the backups', async () => {
    const folder = await SmallFolder.create('e2e-backups-default-images');
    onTestFinished(() => folder.remove());
    // The app turns on JSON logs together with monitoring, and those need Valkey 9.
    const place = { prefix: 'e2e-sidecar-images', subnet: SUBNET, series: '9.1' };
    const deployment = await DeployedRow.of('valkey', { ...place, isWatched: true, backupTo: folder.path });
    onTestFinished(() => deployment.remove());
    deployment.use(earlier.app, 'contract');
    await deployment.mustApply();
    const monitoring = new MonitoringHost(deployment);
    await monitoring.calm();
    const findOldest = (): Promise<unknown> => monitoring.query('min(tfirst_over_time(up[2h]))');
    const oldest = await findOldest();
    const command = earlier.compiled('lib/command/main');
    expect((await deployment.run(process.execPath, command, 'backup', 'now')).code).toBe(0);

    expect(await expectUpgrade(deployment)).toEqual(expect.arrayContaining([...deployment.servers]));
    await monitoring.calm();
    expect(await findOldest()).toEqual(oldest);
    const { id = '' } = (await backupsOf(deployment)).find(({ reason }) => reason === 'command') ?? {};
    await deployment.succeeds('restore', deployment.group, '--at', id, '--yes');
  });

  it('restarts each service once on own servers', async () => {
    const site = await ServersSite.start('default-images', '172.25.85.0/24', ['docker']);
    await site.mountShare('/var/backups/brokers');
    const deployment = await DeployedRow.of('valkey', {
      ...site.place,
      series: '8.1',
      backupTo: '/var/backups/brokers',
    });
    onTestFinished(async () => {
      await site.remove();
      await deployment.remove();
    });
    deployment.use(earlier.app, 'contract');
    await deployment.mustApply();
    deployment.use(APP, 'contract');
    await expectOneStartEach(site.servers.machines, () =>
      deployment.underTraffic(`an upgrade from ${COMMIT}`, () => deployment.mustApply()),
    );
    await deployment.succeeds('backup', 'now');
    await deployment.succeeds('status');
    await deployment.expectEmptyPlan();
  });

  it('asks for a push with a registry in YAML, and then restarts each broker once', async () => {
    const prod = await EcsProd.start('e2e-default-registry', '172.28.192.0/20');
    onTestFinished(() => prod.remove());
    await publishRelease(prod, 'rabbitmq:4.3.5');
    // That release has no setting for the image source.
    const unnamed = { images: {}, imageSource: undefined };
    prod.useEarlier(earlier.stacks, unnamed);
    const { code, output } = await prod.environments.type(
      `export BROKERS_IGNORE_CHECKS=${WRONG_CHECK}; npx cdktf deploy prod`,
    );
    expect(code, output).toBe(0);
    const [purchases, uptimes] = [listPurchases(prod.provider), await prod.uptimes()];

    prod.useCurrent(unnamed);
    expect(await prod.failingDeploy({})).toContain("add the line imageSource: 'debian'");
    expect(await prod.failingDeploy({ imageSource: 'debian' })).toContain(
      'npx cdktf-brokers images prod --push',
    );
    expect(await prod.uptimes()).toEqual(uptimes);
    await publishRelease(prod, findPushedName({ imageSource: 'debian' }));
    const traffic = prod.traffic();
    const machines = prod.hosts.map((host) => prod.machine(host));
    await expectOneStartEach(machines, () => prod.deploy());
    await expectNoLoss(`an upgrade from ${COMMIT}`, traffic);
    expect(listPurchases(prod.provider)).toEqual(purchases);
    await prod.expectNoChanges();
  });
});
