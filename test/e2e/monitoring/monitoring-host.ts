import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { OVERVIEW } from '../../../lib/monitoring/paths';
import { eventually, must, run } from '../../../scripts/command';
import { Deployment } from '../support/deployment';
import { DashboardAccess, openDashboard } from './dashboard';

/** A series with its newest value. */
export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** An alert as vmalert has it, before any inhibition. */
export interface Alert {
  readonly name: string;
  readonly state: 'pending' | 'firing';
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

interface Dashboard {
  readonly title: string;
  readonly rows: readonly {
    readonly panels: readonly { readonly title: string; readonly expr: string[] }[];
  }[];
}

/**
 * Queries the monitoring host of a deployment that has the outputs `dashboard_url` and `monitoring_password`.
 */
export class MonitoringHost {
  public constructor(
    private readonly deployment: Pick<Deployment, 'outputs' | 'leftovers' | 'transcript' | 'directory'>,
  ) {}

  /** Returns the current value of a PromQL expression. */
  public async query(expression: string): Promise<readonly Sample[]> {
    const { data } = await this.json<{ data: { result: { metric: Sample['labels']; value: string[] }[] } }>(
      `/api/v1/query?query=${encodeURIComponent(expression)}`,
    );
    return data.result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
  }

  /** Lists the alerts that fire, without `Heartbeat` and `RollOut`. */
  public async firing(): Promise<readonly Alert[]> {
    return (await this.alerts()).filter(
      ({ state, labels }) => state === 'firing' && labels['severity'] !== 'none',
    );
  }

  /** Waits until the alert `name` fires. */
  public fires(name: string, seconds = 180, labels: Alert['labels'] = {}): Promise<Alert> {
    return eventually(`the alert ${name}`, seconds, async () =>
      (await this.firing()).find(
        (alert) =>
          alert.name === name &&
          Object.entries(labels).every(([label, value]) => alert.labels[label] === value),
      ),
    );
  }

  /** Waits until all targets answer, and no alert fires or is about to. */
  public async calm(seconds = 240): Promise<void> {
    await eventually('no alert', seconds, async () => {
      const open = (await this.alerts()).filter(({ labels }) => labels['severity'] !== 'none');
      const up = await this.query('up');
      if (open.length > 0) throw new Error(JSON.stringify(open.map(({ labels }) => labels)));
      return (up.length > 0 && up.every(({ value }) => value === 1)) || undefined;
    });
  }

  /**
   * Waits until the overview page calls all clusters healthy. A safety check that failed during a roll-out is
   * repeated after two minutes, and its result must then be sent, scraped and evaluated.
   */
  public async expectHealthyOverview(): Promise<void> {
    await expect
      .poll(() => this.text(OVERVIEW), { timeout: 180_000, interval: 5000 })
      .toContain('<h1>All clusters are healthy');
  }

  /** Waits until the overview has every figure that the products declare, and prints its rows. */
  public async expectFigures(): Promise<void> {
    const readRows = async (): Promise<string> =>
      /<nav>.*<\/nav>/.exec(await this.text(OVERVIEW))?.[0].replace(/(<.*?>)+/g, '|') ?? 'No data';
    await expect.poll(readRows, { timeout: 120_000, interval: 5000 }).not.toContain('No data');
    console.log(await readRows());
  }

  /** Waits until Alertmanager sends alerts, which it holds back after its own start. */
  public async sendsAlerts(): Promise<void> {
    const age = 'time() - min(tfirst_over_time(up{service="alertmanager"}[1h])) > 45';
    await eventually('the first minute of Alertmanager', 90, async () => (await this.query(age))[0]);
  }

  /** Lists the series that a rule reads but no target has exported. */
  public async missingSeries(): Promise<readonly string[]> {
    const { data } = await this.json<{ data: { groups: { rules: { query: string }[] }[] } }>(
      '/vmalert/api/v1/rules',
    );
    const queries = data.groups.flatMap(({ rules }) => rules.map(({ query }) => query));
    const read = new Set(queries.join('\n').match(/\w+(?=\{cluster=)/g));
    const stored = await this.json<{ data: string[] }>('/api/v1/label/__name__/values');
    expect(read.size).toBeGreaterThan(10);
    return [...read].filter((name) => !stored.data.includes(name));
  }

  /** Expects data for every query of a cluster's dashboard. Resolves to the titles of its panels. */
  public async expectPanelData(cluster: string): Promise<readonly string[]> {
    const { dashboardsSettings } = await this.json<{ dashboardsSettings: Dashboard[] }>(
      '/vmui/custom-dashboards',
    );
    const panels = dashboardsSettings
      .filter(({ title }) => title === cluster)
      .flatMap(({ rows }) => rows.flatMap((row) => row.panels));
    expect(panels).not.toEqual([]);
    for (const { title, expr } of panels)
      // Of a panel's queries for states, only the one for the current state has data.
      for (const expression of expr.some((each) => each.includes('@ end()'))
        ? [expr.map((each) => `(${each})`).join(' or ')]
        : expr)
        await eventually(
          `data for "${title}": ${expression}`,
          120,
          async () => (await this.query(expression))[0],
        );
    return panels.map(({ title }) => title);
  }

  /** Like `expectPanelData`, and also expects Chromium to draw lines in every panel. */
  public async expectDashboard(cluster: string): Promise<void> {
    const titles = await this.expectPanelData(cluster);
    const screenshot = join(tmpdir(), `dashboard-${cluster}.png`);
    const shown = await openDashboard(await this.access(), cluster, screenshot);
    console.log(`the dashboard is in ${screenshot}`);
    expect(shown.map(({ title }) => title)).toEqual(titles);
    expect(shown.filter(({ legend }) => legend.length === 0)).toEqual([]);
  }

  /**
   * Expects that the dashboards of all states and of `cluster` end with its outage, and name the hosts that
   * are down.
   */
  public async expectOutageShown(cluster: string, down: readonly string[]): Promise<void> {
    for (const name of ['States', cluster]) {
      const screenshot = join(tmpdir(), `outage-${name}.png`);
      const [state, hosts, alerts] = await openDashboard(await this.access(), name, screenshot, 3);
      console.log(`the dashboard is in ${screenshot}`);
      expect(state?.legend).toContain(`${cluster} is OUT OF SERVICE`);
      expect(hosts?.legend).toEqual(expect.arrayContaining(down.map((host) => `${host} DOES NOT ANSWER`)));
      expect(alerts?.legend.join()).toContain(`HostDown ${down[0]}`);
    }
  }

  /** Expects that none of the hosts' secrets appears in logs, process lists, metrics, alerts or `more`. */
  public async expectNoSecrets(...more: readonly string[]): Promise<void> {
    const running = (await must('docker', 'ps', '--format={{.Names}}')).split('\n');
    const containers = (await this.deployment.leftovers()).filter((name) => running.includes(name));
    const secrets = new Set<string>();
    const texts = new Map([
      ['the deploy', this.deployment.transcript],
      [
        'the stack',
        readFileSync(join(this.deployment.directory, 'cdktf.out/stacks/local/cdk.tf.json'), 'utf8'),
      ],
      ['the series', await this.text(`/api/v1/series?match[]=${encodeURIComponent('{__name__!=""}')}`)],
      ['the targets', await this.text('/api/v1/targets')],
      ['the alerts', await this.text('/vmalert/api/v1/rules')],
      ['the overview', await this.text(OVERVIEW)],
      ['the messages', more.join('\n')],
    ]);
    for (const name of containers) {
      // Leaves certificates out: they are public, and share lines with the CA in the stack.
      const { output } = await run('docker', [
        'exec',
        name,
        'sh',
        '-c',
        "awk '/BEGIN CERTIFICATE/, /END CERTIFICATE/ { next } 1' /etc/brokers/secrets/* 2>/dev/null",
      ]);
      for (const line of output.split('\n'))
        if (line.length >= 12 && !line.startsWith('-----')) secrets.add(line);
      texts.set(`the log of ${name}`, (await run('docker', ['logs', name])).output);
      texts.set(`the processes of ${name}`, (await run('docker', ['top', name, '-wweo', 'pid,args'])).output);
    }
    expect(secrets.size).toBeGreaterThan(1);
    const telling = [...texts].filter(([, text]) => [...secrets].some((secret) => text.includes(secret)));
    expect(telling.map(([place]) => place)).toEqual([]);
  }

  /** Returns the URL and credentials of the dashboards. */
  public async access(): Promise<DashboardAccess> {
    const outputs = await this.deployment.outputs<{ dashboard_url: string; monitoring_password: string }>();
    return { url: outputs.dashboard_url, username: 'administrator', password: outputs.monitoring_password };
  }

  private async alerts(): Promise<readonly Alert[]> {
    return (await this.json<{ data: { alerts: Alert[] } }>('/vmalert/api/v1/alerts')).data.alerts;
  }

  private async json<Answer>(path: string): Promise<Answer> {
    return JSON.parse(await this.text(path)) as Answer;
  }

  private async text(path: string): Promise<string> {
    const { url, username, password } = await this.access();
    const headers = { authorization: `Basic ${btoa(`${username}:${password}`)}` };
    const response = await fetch(new URL(path, url), { headers, signal: AbortSignal.timeout(30_000) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`);
    return text;
  }
}
