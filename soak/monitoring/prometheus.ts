import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, must } from '../../scripts/command';
import { load } from '../../scripts/load';
import { Alert } from '../../test/e2e/monitoring/monitoring-host';
import { Deployment } from '../../test/e2e/support/deployment';

const IMAGE = { name: 'cdktf-brokers-test/prometheus:forky', suite: 'forky', expected: '15 s' };

interface Health {
  readonly health: string;
  readonly lastError?: string;
}

/** A Prometheus in the network of a deployment, which removes the container with its own. */
export class Prometheus {
  /** Exports the files of the deployment's `ExternalMonitoring`, and starts a server with them. */
  public static async start(
    stack: Pick<Deployment, 'succeeds' | 'directory'>,
    prefix: string,
    address: string,
  ): Promise<Prometheus> {
    const images = await load<{ provideOwnImage(title: string, image: object): Promise<unknown> }>(
      'own-images',
    );
    await images.provideOwnImage('test images', { ...IMAGE, directory: join(__dirname, 'prometheus-image') });
    await stack.succeeds('export-monitoring', 'local', '--to', 'monitoring');
    const folder = join(stack.directory, 'monitoring/prometheus');
    const config = { scrape_config_files: ['scrape.yaml'], rule_files: ['rules.yaml'] };
    writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config));
    const name = `${prefix}-prometheus`;
    const place = [`--name=${name}`, `--network=${prefix}-network`, `--ip=${address}`];
    await must('docker', 'create', ...place, IMAGE.name, 'prometheus', '--config.file=/files/prometheus.yml');
    await must('docker', 'cp', folder, `${name}:/files`);
    await must('docker', 'start', name);
    const prometheus = new Prometheus(address);
    await eventually('Prometheus', 60, () => prometheus.firing());
    return prometheus;
  }

  private constructor(private readonly address: string) {}

  /** Lists the alerts that fire. */
  public async firing(): Promise<readonly Alert[]> {
    const { alerts } = await this.get<{ alerts: Omit<Alert, 'name'>[] }>('alerts');
    return alerts
      .filter(({ state, labels }) => state === 'firing' && labels['severity'] !== 'none')
      .map((alert) => ({ ...alert, name: alert.labels['alertname'] ?? '' }));
  }

  /** Returns the different states of the targets and of the rules, each with its error. */
  public async health(): Promise<{ readonly targets: string[]; readonly rules: string[] }> {
    const { activeTargets } = await this.get<{ activeTargets: Health[] }>('targets');
    const { groups } = await this.get<{ groups: { rules: Health[] }[] }>('rules');
    const statesOf = (all: readonly Health[]): string[] => [
      ...new Set(all.map(({ health, lastError = '' }) => `${health} ${lastError}`.trim())),
    ];
    return { targets: statesOf(activeTargets), rules: statesOf(groups.flatMap(({ rules }) => rules)) };
  }

  private async get<Data>(path: string): Promise<Data> {
    const url = `http://${this.address}:9090/api/v1/${path}`;
    const response = await fetch(url, { signal: AbortSignal.timeout(30_000) });
    return ((await response.json()) as { data: Data }).data;
  }
}
