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

/**
 * Series that exist only with a standby, a memory limit, backups, a planned stop, a failed report or an
 * alert.
 */
const OPTIONAL =
  /^(ALERTS|brokers_(service_standby|memory_limit_bytes|backup_\w+|planned_stop_\w+|report_failed|alert_condition))$/;

/** The product-specific options of the monitoring steps. */
export interface MonitoringCase {
  /**
   * The containers that restart when monitoring is added, without the cluster name as prefix.
   * @default the row's servers
   */
  readonly servers?: readonly string[];
  /** The groups that have a dashboard, as suffixes of the cluster name. @default only the cluster */
  readonly groups?: readonly string[];
  /** Matches the series that rules read, and that a healthy cluster does not have. @default none */
  readonly absent?: RegExp;
  /** Creates the data that panels need in addition to the row's traffic. @default nothing */
  readonly fillPanels?: () => Promise<unknown>;
  /** Whether to open the dashboards in a browser during the outage. @default false */
  readonly opensDashboard?: boolean;
}

/**
 * Declares the steps that add a `Monitoring`. Returns a function that gives later steps the monitoring host,
 * with shortened alert durations.
 */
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
      await cluster.outputOf({ isWatched: true, notifies: true, hasRealDurations });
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
      // A server logs a few plain lines before it has read its settings. Banners and stack traces have no
      // timestamp, and are not counted.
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
      await monitoring.expectFigures();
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
