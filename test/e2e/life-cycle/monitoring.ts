import { afterAll, expect } from 'vitest';
import { must } from '../../../scripts/command';
import { described, LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { logOf } from '../monitoring/faults';
import { MonitoringHost } from '../monitoring/monitoring-host';
import { Robots } from '../monitoring/robot';
import { restartsDuring, startsAmong } from '../support/containers';
import { Traffic } from '../traffic/traffic';
import { expectOutageAnnounced } from './outage';

/** Exist only for a standby, a memory limit, backups, a planned stop, a failed report, and an alert. */
const OPTIONAL =
  /^(ALERTS|brokers_(service_standby|memory_limit_bytes|backup_\w+|planned_stop_\w+|report_failed|alert_condition))$/;

/** Describes what is special about watching a product. */
export interface MonitoringCase {
  /** The containers that restart for `watch`, without the name of the cluster. @default the row's servers */
  readonly servers?: readonly string[];
  /** The groups with a dashboard, as what follows the name of the cluster. @default the cluster alone */
  readonly groups?: readonly string[];
  /** Matches the series that rules read, and that a healthy cluster does not have. @default none */
  readonly absent?: RegExp;
  /** Makes what a panel shows besides the row's traffic. @default nothing */
  readonly fillPanels?: () => Promise<unknown>;
  /** Whether a browser looks at the dashboards during the outage. @default false */
  readonly opensDashboard?: boolean;
}

/** Declares the steps that add a `Monitoring`. Returns a function by which later steps get it, with shorter durations of alerts. */
export function monitoringSteps(
  life: LifeCycle,
  product: MonitoringCase = {},
): () => Promise<MonitoringHost> {
  const { groups = [''], absent = /^$/ } = product;
  let robots: Robots | undefined;
  let deployed: boolean | undefined;
  const watchedWith = async (hasRealDurations: boolean): Promise<MonitoringHost> => {
    const { cluster, site } = life;
    robots ??= await Robots.listen(site.place.subnet.replace(/0\/24$/, '1'));
    cluster.environment['TF_VAR_webhook_url'] = robots.url('webhook');
    if (deployed !== hasRealDurations)
      await cluster.toldOf({ isWatched: true, notifies: true, hasRealDurations });
    deployed = hasRealDurations;
    return new MonitoringHost(cluster);
  };
  const watched = (): Promise<MonitoringHost> => watchedWith(true);
  afterAll(() => robots?.close());

  step('restarts one by one for a setting, monitoring and JSON logs, with nothing lost', async () => {
    const { cluster } = life;
    const servers = cluster.names(...(product.servers ?? cluster.row.servers));
    const [, value] = cluster.row.values;
    cluster.change({ value });
    const restarts = await restartsDuring(servers, () => cluster.underTraffic('watch', watched));
    expect(startsAmong(restarts).sort()).toEqual(servers.sort());
    const ofData = restarts.filter((line) => cluster.servers.some((name) => line.endsWith(` ${name}`)));
    expect(ofData, 'each server ends after the one before has started').toEqual(
      startsAmong(ofData).flatMap((name) => [`die ${name}`, `start ${name}`]),
    );
    expect(await cluster.row.valuesOf(await described(life))).toEqual(cluster.servers.map(() => value));
    for (const server of servers) {
      const { objects, texts } = await logOf(server);
      expect(objects, server).not.toEqual([]);
      // A server logs a few lines before it has read its settings. Banners and stack traces have no time.
      const others = texts.filter((line) => /\d\d:\d\d:\d\d/.test(line));
      expect(others.length, `${server}: ${others.join('\n')}`).toBeLessThan(10);
    }
  });

  step('has monitoring data for each panel and rule, no alert, and no secret in either', async () => {
    const [monitoring, { cluster }] = [await watched(), life];
    await product.fillPanels?.();
    const traffic = await Traffic.start(cluster.row.client(await cluster.loginOf('app')));
    try {
      for (const group of groups) await monitoring.expectPanelData(cluster.group + group);
      const missing = async (): Promise<readonly string[]> =>
        (await monitoring.missingSeries()).filter((name) => !OPTIONAL.test(name) && !absent.test(name));
      // The deploy may have ended before the first scrape or report.
      await expect.poll(missing, { timeout: 120_000, interval: 5000 }).toEqual([]);
    } finally {
      await traffic.stop();
    }
    await monitoring.calm();
    await monitoring.expectNoSecrets();
  });

  step('announces a dead host, an outage and the recovery, and nothing else', async () => {
    const monitoring = await watched();
    const messages = () => robots?.taken('webhook') ?? [];
    await expectOutageAnnounced(life.cluster, monitoring, messages, product.opensDashboard === true);
  });
  return () => watchedWith(false);
}

/** Kills containers. The engine does not start them again. */
export async function kill(...containers: readonly string[]): Promise<void> {
  await must('docker', 'kill', ...containers);
}
