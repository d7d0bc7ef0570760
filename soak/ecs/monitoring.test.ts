import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../scripts/command';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import { Environments } from '../../test/e2e/support/environments';
import { ask } from '../../test/e2e/valkey/replication';
import { Robots } from '../../test/e2e/monitoring/robot';

const CIDR = '172.26.146.0/24';
const HOSTS = [1, 2, 3].map((number) => `prod-valkey-${number}`);
const [FIRST, SECOND, LAST] = HOSTS as [string, string, string];
const WATCHER = 'prod-monitoring-1';
/** The images are delivered through a bucket. */
const UNWATCHED = {
  region: 'cn-hangzhou',
  zones: ['cn-hangzhou-h'],
  zoneSpread: 1,
  cidr: CIDR,
  image: 'debian_13_1_x64_20G_alibase_20260815.vhd',
  os: 'debian-13',
  docker: 'image',
  instanceType: 'ecs.g8i.large',
  architecture: 'valkey',
  frontEnd: 'none',
  clients: ['10.0.0.0/8'],
  memoryMiB: 256,
  openFiles: 16_384,
  // The machines share the CPU, so a primary may stall without having failed.
  downAfterMilliseconds: 5000,
  readyTimeoutSeconds: 600,
  deletionProtection: false,
};
const WATCHED = {
  ...UNWATCHED,
  monitoring: {
    notify: { ops: { kind: 'dingTalk', signed: true } },
    instanceType: 'ecs.c8i.large',
    cloudMonitor: { emails: ['ops@example.com'] },
  },
};

const services = mkdtempSync(join(tmpdir(), 'services-'));
let network: MachineNetwork;
let cloud: MachineCloud;
let robots: Robots;
let environments: Environments;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-watched-ecs', CIDR);
  cloud = await startMachineCloud(network, undefined, { servicesFolder: services });
  robots = await Robots.listen(network.gateway);
  const secrets = {
    TF_VAR_monitoring_notify_ops_url: robots.url('dingtalk'),
    TF_VAR_monitoring_notify_ops_secret: robots.secret,
  };
  environments = new Environments({ ...cloud.environment, ...secrets }, { prod: UNWATCHED });
  const { code, output } = await environments.deploy('prod');
  expect(code, output.slice(-6000)).toBe(0);
  // Only the primary accepts writes.
  await Promise.any(HOSTS.map((host) => askHost(host, 'SET', 'greeting', 'hello')));
  for (const host of HOSTS) await cloud.instances.machine(host).must('echo mine >/var/lib/brokers/data/mark');
});

afterAll(async () => {
  robots.close();
  cloud.stop();
  await network.remove();
  environments.remove();
  rmSync(services, { recursive: true });
});

/**
 * Deploys `settings`, expects that no machine and no disk of Valkey is replaced, and returns Terraform's
 * output.
 */
async function change(settings: object): Promise<string> {
  environments.write('prod', settings);
  const { code, output } = await environments.apply('prod');
  expect(code, output.slice(-6000)).toBe(0);
  expect(output).not.toMatch(
    /alicloud_(?:instance|ecs_disk\w*)\.ecs_prod-valkey\S+: (?:Creating|Destroying)/,
  );
  for (const host of HOSTS) {
    expect(await cloud.instances.machine(host).must('cat /var/lib/brokers/data/mark')).toBe('mine');
    expect(await askHost(host, 'GET', 'greeting')).toBe('hello');
  }
  return output;
}

function askHost(host: string, ...command: string[]): Promise<unknown> {
  const { app_name: username, app_password: password } = environments.outputs('prod');
  const login = { username: String(username), password: String(password) };
  return ask({ host: cloud.instances.instance(host).address, port: 6379, ...login }, ...command);
}

/** Requests the overview page, or another path of the monitoring host. */
function request(path = ''): Promise<Response> {
  const { monitoring_overview_url: url, monitoring_administrator_password: password } =
    environments.outputs('prod');
  return fetch(new URL(path, String(url)), {
    headers: { authorization: `Basic ${btoa(`administrator:${String(password)}`)}` },
    signal: AbortSignal.timeout(30_000),
  });
}

/** Lists the values of one label for all series that a PromQL expression currently returns. */
async function labelsOf(expression: string, label: string): Promise<string[]> {
  const response = await request(`/api/v1/query?query=${encodeURIComponent(expression)}`);
  const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
  return [...new Set(data.result.map(({ metric }) => metric[label] ?? ''))].sort();
}

/** Waits until all hosts report metrics, all scrape targets are up, and no roll-out silences an alert. */
async function calm(): Promise<void> {
  await eventually('a calm cluster', 400, async () => {
    expect(await labelsOf('brokers_service_running == 1', 'host')).toEqual([WATCHER, ...HOSTS]);
    expect(await labelsOf('up == 0 or brokers_service_running == 0', 'instance')).toEqual([]);
    expect(await labelsOf('ALERTS', 'alertname')).toEqual(['Heartbeat']);
    expect(await (await request()).text()).toMatch(/<nav><a class="green"/);
    return true;
  });
}

function messages(): string[] {
  return robots.requests.map(({ text }) => text);
}

describe('monitoring on machines', () => {
  it('is added to a running cluster, which keeps its machines and its data', async () => {
    await change(WATCHED);
    await calm();
    expect(messages()).toEqual([]);
    expect((await environments.plan('prod')).output).toContain('No changes.');
  });

  it('has an alarm of CloudMonitor for each machine, and shows no secret of the robot', () => {
    const made = environments.transcript.match(/_metric_alarm_rule\.\S+: Creation complete/g);
    expect(made).toHaveLength(HOSTS.length + 1);
    for (const text of [environments.transcript, environments.synthesised('prod')])
      for (const secret of [robots.token, robots.secret]) expect(text).not.toContain(secret);
  });

  it('alone reaches the metrics', async () => {
    const scrape = `curl --silent --fail --max-time 5 http://${cloud.instances.instance(FIRST).address}:9100/metrics`;
    expect(await cloud.instances.machine(WATCHER).must(scrape)).toContain('brokers_disk_free_bytes');
    expect((await cloud.instances.machine(SECOND).exec(scrape)).output).toBe('');
  });

  it('wakes nobody while a deploy reboots the machines', async () => {
    const started = Date.now();
    await change({ ...WATCHED, instanceType: 'ecs.g8i.xlarge' });
    await calm();
    const seconds = Math.ceil((Date.now() - started) / 1000);
    expect(await labelsOf(`min_over_time(up{service=""}[${seconds}s]) == 0`, 'host')).not.toEqual([]);
    expect(messages()).toEqual([]);
  });

  it('notifies once about a machine that is switched off', async () => {
    const machine = cloud.instances.machine(LAST);
    await machine.powerOff();
    const started = Date.now();
    const message = await eventually('a message', 180, () => Promise.resolve(robots.taken('dingtalk')[0]));
    console.log(`told after ${Math.round((message.at - started) / 1000)} s:\n${message.text}`);
    expect(message.text).toContain(`${LAST} does not answer`);
    await machine.boot();
    await calm();
    expect(messages().filter((text) => !text.includes('HostDown'))).toEqual([]);
  });

  it('is removed with its exporters, and the cluster keeps its machines and its data', async () => {
    await change({ ...UNWATCHED, instanceType: 'ecs.g8i.xlarge' });
    for (const host of HOSTS) {
      const running = await cloud.instances.machine(host).must('docker ps --format {{.Names}} | sort');
      expect(running.split('\n')).toEqual(['sentinel', 'server']);
    }
    expect((await environments.plan('prod')).output).toContain('No changes.');
  });
});
