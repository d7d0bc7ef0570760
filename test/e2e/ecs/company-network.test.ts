import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { AlibabaCloudProvider, Network, SecurityGroup } from '../../../lib/alicloud';
import { CommandResult, eventually, run } from '../../../scripts/command';
import { engineImages } from '../../../scripts/engine-images';
import { ROOT } from '../../../scripts/load';
import { MachineCloud, MachineNetwork, parsePolicies, startMachineCloud } from '../../../simulator/lib';
import { EmptyProject } from '../../package/empty-project';
import { Robots } from '../monitoring/robot';
import { FirstProject, succeeding } from '../support/first-project';
import { resourcesAlone } from '../support/resources-alone';
import { TerraformFolder } from '../support/terraform';
import type { ClientSettings } from './network-client';
import { listNodeLibraries } from '../support/node-libraries';

const CIDR = '172.26.232.0/22';
const BALANCER = '172.26.232.10';
const APPLICATIONS = '172.26.235.0/25';
const APPLICATION = '172.26.235.20';
const NEIGHBOUR = '172.26.235.200';
const CA = 'certificates/authority/certificate.pem';
/** Seven machines load their images and start their services on the same cores. */
const DEPLOY_MILLISECONDS = 2_400_000;

const installed = new EmptyProject([]);
const project = new FirstProject(installed, 'rabbitmq');
/** The stack of the team that owns the network. */
const company = new TerraformFolder();
let network: MachineNetwork;
let cloud: MachineCloud;
let robots: Robots;
let companyResources: number;

async function createCompanyNetwork(): Promise<void> {
  const stack = new TerraformStack(new App(), 'company');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  new SecurityGroup(stack, 'bastion', { network: new Network(stack, 'network', { cidr: CIDR, zones }) });
  company.write(resourcesAlone(stack));
  await succeeding(company.apply(cloud.provider.environment));
  companyResources = cloud.provider.size();
}

/** Sets keys of the environment by their paths, and removes those whose value is undefined. */
function editEnvironment(changes: Readonly<Record<string, unknown>>): void {
  const file = join(project.directory, 'environments/prod.yaml');
  const document = parseDocument(readFileSync(file, 'utf8'));
  for (const [path, value] of Object.entries(changes)) {
    if (value === undefined) document.deleteIn(path.split('.'));
    else document.setIn(path.split('.'), value);
  }
  writeFileSync(file, String(document));
}

function readOutput(name: string): string {
  const state = readFileSync(join(project.directory, 'terraform.prod.tfstate'), 'utf8');
  return (JSON.parse(state) as { outputs: Record<string, { value: string }> }).outputs[name]?.value ?? '';
}

/** Runs in a container, because the simulator's firewalls always admit the Docker host. */
function runClient(address: string, settings: ClientSettings): Promise<CommandResult> {
  const args = [
    ...['run', '--rm', ...network.labels, `--network=${network.name}`, `--ip=${address}`, '--env=CLIENT'],
    ...[process.execPath, ROOT].map((path) => `--volume=${path}:${path}:ro`),
    ...listNodeLibraries().map(([from, to]) => `--volume=${from}:${to}:ro`),
    ...['--user=root', `--entrypoint=${process.execPath}`, engineImages().rabbitmq],
    join(ROOT, 'dist/test/e2e/ecs/network-client.js'),
  ];
  return run('docker', args, { env: { ...process.env, CLIENT: JSON.stringify(settings) } });
}

beforeAll(async () => {
  await installed.install('.');
  network = await MachineNetwork.create('e2e-company', CIDR);
  const servicesFolder = mkdtempSync(join(installed.directory, 'services-'));
  cloud = await startMachineCloud(network, undefined, { servicesFolder });
  robots = await Robots.listen(network.gateway);
  project.environment = { ...cloud.environment, TF_VAR_monitoring_notify_ops_url: robots.url('webhook') };
  await createCompanyNetwork();
});

afterAll(async () => {
  robots.close();
  cloud.stop();
  await network.remove();
  company.remove();
  installed.remove();
});

it('is described in the YAML file that init writes', async () => {
  expect(await project.init((program) => program, '--yaml')).toContain('npx cdktf deploy prod');
  await succeeding(project.brokers('certificates', 'server', 'mq', BALANCER));
  editEnvironment({
    zones: undefined,
    cidr: undefined,
    imageBucket: undefined,
    natGateway: undefined,
    vswitches: cloud.provider
      .resources('alicloud_vswitch')
      .map(({ id, values }) => ({ id, zone: values['zone_id'] as string, cidr: values['cidr_block'] }))
      .sort((one, other) => one.zone.localeCompare(other.zone)),
    securityGroups: cloud.provider.resources('alicloud_security_group').map(({ id }) => id),
    resourceGroup: 'rg-messaging',
    diskPerformanceLevel: 'PL0',
    deletionProtection: false,
    clients: [APPLICATIONS],
    // RabbitMQ keeps as much disk space free as it has memory. A simulated disk has only 8 GiB.
    'clusters.rabbitmq.memoryMiB': 1024,
    'clusters.rabbitmq.tls': {
      certificate: 'certificates/servers/mq/certificate.pem',
      key: 'certificates/servers/mq/key.pem',
      authority: CA,
      serverName: BALANCER,
      plain: false,
    },
    'clusters.rabbitmq.policies': {
      limit: { vhost: 'app', pattern: '^orders$', definition: { 'max-length': 1000 } },
    },
    // A busy computer must not cause a failover.
    'clusters.carts': { product: 'valkey', slot: 2, downAfterMilliseconds: 15_000, users: { app: {} } },
    monitoring: { notify: { ops: { kind: 'webhook' } } },
  });
  const statements = parsePolicies(await succeeding(project.brokers('policy', 'prod')));
  cloud.provider.faults.add({ kind: 'policy', statements });
});

it("is deployed into the company's VPC", { timeout: DEPLOY_MILLISECONDS }, async () => {
  await succeeding(project.cdktf('deploy', 'prod', '--auto-approve'));
  expect(cloud.provider.resources('alicloud_vpc').map(({ id }) => id)).toEqual([readOutput('vpc_id')]);
  expect(cloud.provider.resources('alicloud_instance')).toHaveLength(3 + 3 + 1);
});

it('takes messages from an application that verifies its certificate, and from no other network', async () => {
  const printed = await succeeding(project.brokers('connect', 'rabbitmq', '--user', 'app'));
  const [uri = ''] = /amqps:\S+/.exec(printed) ?? [];
  const ca = readFileSync(join(project.directory, CA), 'utf8');
  expect(new URL(uri).host).toBe(`${BALANCER}:5671`);
  expect(await succeeding(runClient(APPLICATION, { uri, ca }))).toContain('an order');
  expect((await runClient(APPLICATION, { uri })).output).toMatch(/certificate/);
  expect((await runClient(NEIGHBOUR, { uri, ca })).output).toMatch(/ECONNRESET|disconnected|timed out/);
});

it("applies its policy to the application's queue", async () => {
  const list = ['rabbitmqctl', 'list_queues', '--vhost', 'app', 'name', 'type', 'policy'];
  expect(await succeeding(project.brokers('cli', 'rabbitmq', '--', ...list))).toMatch(
    /orders\s+quorum\s+limit/,
  );
});

it("stores the application's keys in Valkey", async () => {
  const client = runClient(APPLICATION, {
    sentinels: readOutput('carts_sentinels'),
    name: readOutput('carts_primary_name'),
    username: 'app',
    password: readOutput('carts_user_app_password'),
  });
  expect(await succeeding(client)).toContain('a cart');
});

it('prints how to open the overview', async () => {
  const printed = await succeeding(project.brokers('connect', 'monitoring', '--page'));
  const [url = '', user, password] = printed.match(/(?<=^(?:URL|User|Password): +)\S+/gm) ?? [];
  const page = await fetch(url, { headers: { authorization: `Basic ${btoa(`${user}:${password}`)}` } });
  expect(await page.text()).toContain('prod-carts');
  expect(printed).toContain('ali-instance-cli portforward');
});

it('has an empty second diff', async () => {
  const output = await succeeding(project.cdktf('diff', 'prod'));
  expect(output).toContain('No changes.');
  expect(output.slice(output.indexOf('No changes.'))).not.toContain('Warning:');
});

it('has an unknown state for a caller who may not run commands', async () => {
  const { faults } = cloud.provider;
  expect([...faults.deniedActions]).toEqual([]);
  const denied = { kind: 'denied', action: 'ecs:RunCommand' } as const;
  faults.add(denied);
  const { output } = await project.brokers('status', 'prod');
  faults.remove(denied);
  faults.deniedActions.delete(denied.action);
  expect(output).toMatch(/The state of prod-rabbitmq is unknown: .*ecs:RunCommand/);
  expect(output).not.toMatch(/out of service|replace/);
});

it('alerts when RabbitMQ loses its majority', async () => {
  const before = robots.taken('webhook').length;
  for (const number of [2, 3])
    await cloud.instances.machine(`prod-rabbitmq-${number}`).execOrThrow('systemctl stop rabbitmq');
  const alert = await eventually('the alert TooFewServers', 300, () => {
    const bodies = robots
      .taken('webhook')
      .slice(before)
      .map(({ body }) => JSON.stringify(body));
    return Promise.resolve(bodies.find((body) => body.includes('TooFewServers')));
  });
  expect(alert).toContain('prod-rabbitmq');
  expect((await project.brokers('status', 'prod')).output).toContain('prod-rabbitmq is out of service');
});

it("leaves the company's network when it is destroyed", async () => {
  await succeeding(project.cdktf('destroy', 'prod', '--auto-approve'));
  expect(cloud.provider.size()).toBe(companyResources);
});

it('has made no call outside the printed policy', () => {
  expect(cloud.provider.faults.has('policy')).toBe(true);
  expect([...cloud.provider.faults.deniedActions]).toEqual([]);
});
