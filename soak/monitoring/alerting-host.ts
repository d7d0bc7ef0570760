/** Runs Alertmanager and the relay as a platform would, and sends alerts in place of vmalert. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { SCRIPTS_DIRECTORY, SECRETS_DIRECTORY, ServiceSpec } from '../../lib/core/model/hosts/service';
import { ISecret } from '../../lib/core/model/secrets/secret';
import { packScripts } from '../../lib/core/node/archive';
import { deliveredFiles } from '../../lib/core/node/bundle';
import { ImageBuilder } from '../../lib/images/image-builder';
import { buildSpecFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { Alerting } from '../../lib/monitoring/alerting/relay-config';
import { alertingServices, alertingTools } from '../../lib/monitoring/alerting/services';
import { MONITORING } from '../../lib/monitoring/product';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { CommandResult, must, run } from '../../scripts/command';

type Labels = Readonly<Record<string, string>>;

const SETTINGS = {
  version: MONITORING.defaultVersion,
  administratorName: 'administrator',
  innerPassword: { value: '${var.inner}' },
  openFiles: undefined,
  readyTimeoutSeconds: 60,
};
const RESEND_MILLISECONDS = 20_000;
const KEPT_MILLISECONDS = 120_000;
const REQUEST = `
import sys
from urllib.request import Request, urlopen
request = Request(sys.argv[1], sys.stdin.buffer.read() or None, {"Content-Type": "application/json"})
print(urlopen(request).read().decode())`;

export class AlertingHost {
  private readonly values = new Map<ISecret, string>();
  /** The firing alerts, each with its start time. */
  private readonly firing = new Map<Labels, Date>();
  private resending: NodeJS.Timeout | undefined;

  public constructor(private readonly name: string) {}

  /** Creates the network of the containers. Resolves to the address at which they reach this process. */
  public async connect(subnet: string): Promise<string> {
    await this.remove();
    const gateway = subnet.replace(/0\/24$/, '1');
    await must('docker', 'network', 'create', `--subnet=${subnet}`, `--gateway=${gateway}`, this.name);
    return gateway;
  }

  /** Creates a secret that has the value `value` in the containers. */
  public secret(value: string): ISecret {
    const secret = { value: `\${var.secret_${this.values.size}}` };
    this.values.set(secret, value);
    return secret;
  }

  public async start(alerting: Alerting): Promise<void> {
    const builder = new ImageBuilder(new DockerCommand(), {
      recipes: RECIPES_FOLDER,
      mirrors: {},
      print: console.log,
    });
    const image = await builder.provide(
      buildSpecFor('test', { kind: 'monitoring', version: SETTINGS.version.line }),
    );
    // The containers of a host share the network of an idle container.
    await must(
      'docker',
      'run',
      '--detach',
      `--name=${this.name}`,
      `--network=${this.name}`,
      image,
      'sleep',
      '3600',
    );
    for (const service of alertingServices(SETTINGS, alerting)) {
      const container = `${this.name}-${service.name}`;
      const options = [
        ...[`--name=${container}`, `--network=container:${this.name}`, '--init', '--cap-drop=ALL'],
        ...service.capabilities.map((each) => `--cap-add=${each}`),
        ...Object.entries(service.environment).map(([name, value]) => `--env=${name}=${value}`),
      ];
      await must('docker', 'create', ...options, image, ...service.command);
      await this.deliver(service);
      await must('docker', 'start', container);
      await must('docker', 'exec', container, ...service.operations.ready, '--wait', '60');
    }
    // A send fails while a test restarts Alertmanager.
    this.resending = setInterval(() => void this.send([]).catch(() => undefined), RESEND_MILLISECONDS);
  }

  /** Changes the receivers of the running relay. */
  public async change(alerting: Alerting): Promise<void> {
    for (const service of alertingServices(SETTINGS, alerting)) {
      await this.deliver(service);
      await must('docker', 'exec', `${this.name}-${service.name}`, `${SCRIPTS_DIRECTORY}/install-files`);
    }
  }

  /** Fires alerts until `end` is called. The label `queue` becomes part of the summary. */
  public async fire(alerts: readonly Labels[]): Promise<void> {
    for (const labels of alerts) this.firing.set(labels, new Date());
    await this.send([]);
  }

  public async end(alerts: readonly Labels[]): Promise<void> {
    await this.send(alerts);
  }

  /** Lets all alerts expire, as they do when vmalert has died. */
  public async stopRules(): Promise<void> {
    clearInterval(this.resending);
    await this.send([...this.firing.keys()]);
  }

  /** Runs a tool of `cdktf-brokers cli`. */
  public tool(name: string, ...words: readonly string[]): Promise<CommandResult> {
    return run('docker', ['exec', `${this.name}-alertmanager`, ...(alertingTools()[name] ?? []), ...words]);
  }

  /** Sends a GET request on the host's loopback interface, or a POST request if there is `input`. */
  public async page(url: string, input = ''): Promise<string> {
    const { code, output } = await run('docker', ['exec', '-i', this.name, 'python3', '-c', REQUEST, url], {
      input,
    });
    if (code !== 0) throw new Error(output);
    return output;
  }

  public async remove(): Promise<void> {
    clearInterval(this.resending);
    await run('docker', ['rm', '--force', ...['-relay', '-alertmanager', ''].map((end) => this.name + end)]);
    await run('docker', ['network', 'rm', this.name]);
  }

  private async send(ended: readonly Labels[]): Promise<void> {
    const alerts = [...this.firing].map(([labels, startsAt]) => ({
      labels,
      startsAt,
      endsAt: new Date(Date.now() + (ended.includes(labels) ? 0 : KEPT_MILLISECONDS)),
      annotations: {
        summary: `${labels['alertname']} of ${labels['queue'] ?? labels['host'] ?? labels['cluster']}`,
        next: 'npx cdktf-brokers status prod',
        manual: 'https://wiki.example.com/alerts.md#section',
      },
    }));
    for (const labels of ended) this.firing.delete(labels);
    await this.page('http://127.0.0.1:9093/api/v2/alerts', JSON.stringify(alerts));
  }

  private async deliver(service: ServiceSpec): Promise<void> {
    const root = mkdtempSync(join(tmpdir(), 'brokers-alerting-'));
    const host = { name: this.name, address: '127.0.0.1', aliases: [], services: [service] };
    const files = [
      ...deliveredFiles(host, service).map(({ deliveredTo, text }) => [deliveredTo, text] as const),
      ...packScripts(service.scripts).map(
        ({ name, text }) => [`${SCRIPTS_DIRECTORY}/${name}`, text] as const,
      ),
      ...service.secrets.map(
        ({ name, secret }) =>
          [`${SECRETS_DIRECTORY}/${name}`, this.values.get(secret) ?? 'generated'] as const,
      ),
    ];
    for (const [path, text] of files) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text, { mode: 0o755 });
    }
    for (const folder of ['etc', 'opt'])
      await must('docker', 'cp', join(root, folder, 'brokers'), `${this.name}-${service.name}:/${folder}`);
    rmSync(root, { recursive: true });
  }
}
