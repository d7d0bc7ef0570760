import { assert, expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { ServersSite } from '../contract/servers-site';
import { step } from '../contract/step';
import { MonitoringHost } from '../monitoring/monitoring-host';

/** Lists the containers, units and folders of the services on a server. */
const INSTALLED = `docker ps --all --format '{{.Names}}' | sort
  ls -d /etc/systemd/system/local.* /etc/brokers/services/local/*/*/ /opt/brokers/services/local/*/*/`;

/** Declares a step that adds a `Monitoring` to servers that several hosts share, and removes it again. */
export function serversMonitoringStep(life: LifeCycle<ServersSite>): void {
  step('gets monitoring that names a stopped service and none of its neighbours, and loses it', async () => {
    const { site, cluster } = life;
    const listInstalled = (): Promise<string[]> =>
      Promise.all(site.servers.machines.map((each) => each.execOrThrow(INSTALLED)));
    const [before, monitoring] = [await listInstalled(), new MonitoringHost(cluster)];
    await cluster.underTraffic('monitoring', () => cluster.outputOf({ isWatched: true }));
    const listScraped = async (): Promise<unknown> =>
      (await monitoring.query('up{service=""} == 1')).map(({ labels }) => labels['host']).sort();
    // The first scrapes are spread over the scrape interval.
    await expect
      .poll(listScraped, { timeout: 120_000, interval: 2000 })
      .toEqual([...cluster.names(1, 2, 3, 'proxy-1'), `${site.place.prefix}-monitoring-1`]);
    await monitoring.calm();
    await monitoring.expectHealthyOverview();
    await cluster.expectEmptyPlan();

    const [host] = cluster.names(1);
    assert(host);
    await site.stop(`${host}-sentinel`);
    await monitoring.fires('ServiceDown');
    const down = (await monitoring.firing()).filter(({ name }) => name.endsWith('Down'));
    expect(down).toMatchObject([{ labels: { host, service: 'sentinel' } }]);
    await eventually('the alert in Alertmanager', 60, async () => {
      expect((await cluster.brokers('alerts')).output).toContain(`sentinel on ${host} is down`);
      return true;
    });
    await cluster.succeeds('repair');

    await cluster.outputOf({ isWatched: false });
    expect(await listInstalled()).toEqual(before);
  });
}
