import { SecretServices } from '../../test/node/host/secret-services';
import {
  BootingInstances,
  MachineCloud,
  MachineNetwork,
  Registry,
  startMachineCloud,
} from '../../simulator/lib';
import { eventually } from '../../scripts/command';
import { stoppedWithEngine } from '../../test/e2e/ecs/engine-stop';
import { Environments } from '../../test/e2e/support/environments';
import { prodSettings } from '../../test/e2e/support/prod-settings';
import { connect, drain, publish } from '../../test/e2e/support/traffic';
import { engineImages } from '../../scripts/engine-images';
import { serveSecrets, STORE_HOSTS } from '../support/machine-secrets';

const CIDR = '172.30.112.0/20';
const BROKERS = { kms: 'kms-rabbitmq-1', oos: 'oos-rabbitmq-1' };
const PROXIES = ['kms-proxy-1', 'kms-proxy-2'] as const;
const [PROXY] = PROXIES;
const FLOATING = '172.30.112.20';
const COOKIE = 'CookieOfTheStore';
const PASSWORDS = { administrator: 'pass "word" $of @the\\store', statistics: 'statistics-of-the-store' };

const images = engineImages();
const services = new SecretServices();
let network: MachineNetwork;
let cloud: MachineCloud;
let instances: BootingInstances;
let environments: Environments;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-secrets', CIDR);
  await serveSecrets(services, network);
  cloud = await startMachineCloud(network, () => ({
    image: 'docker',
    hosts: STORE_HOSTS,
    authority: services.certificate,
  }));
  ({ instances } = cloud);
  const registry = await Registry.start(network, {
    address: '172.30.127.5',
    images: [images.rabbitmq, images.proxy],
  });
  const behind = (frontEnd: string): object => ({
    ...prodSettings(registry, images, CIDR, { hosts: 1, frontEnd, plainNames: true }),
    ramRole: 'brokers-node',
  });
  environments = new Environments(cloud.provider.environment, {
    kms: { ...behind('haproxy-keepalived'), secrets: 'kms', cidr: '172.30.112.0/22' },
    oos: { ...behind('nlb'), secrets: 'oos', cidr: '172.30.116.0/22', natGateway: true },
  });
});

afterAll(async () => {
  await network.remove();
  environments.remove();
  cloud.stop();
  services.stop();
});

/** Publishes and consumes as the administrator. */
async function carries(endpoint: string): Promise<void> {
  const connection = connect({
    amqp_endpoint: endpoint,
    administrator_name: 'administrator',
    administrator_password: PASSWORDS.administrator,
  });
  const { confirmed } = await publish(connection, 'orders', 100);
  expect((await drain(connection, 'orders', 100)).size).toBe(confirmed.length);
  await connection.close();
}

it("environments with secrets in KMS and OOS deploy successfully, and output the secrets' locations, not their values", async () => {
  for (const store of ['kms', 'oos'] as const) {
    services[store].set(`${store}-erlang-cookie`, { versions: { v1: COOKIE } });
    for (const [name, value] of Object.entries(PASSWORDS)) {
      services[store].set(`${store}-${name}-password`, { versions: { v1: value } });
    }
  }
  const deployed = await environments.deploy('kms', 'oos');
  expect(deployed.code, deployed.output).toBe(0);
  for (const store of ['kms', 'oos']) {
    expect((await environments.plan(store)).output).toContain('No changes.');
    const outputs = environments.outputs(store);
    expect(outputs).not.toHaveProperty('administrator_password');
    expect(outputs['administrator_password_is_in']).toMatch(new RegExp(`"${store}-administrator-password"$`));
  }
});

describe('nodes that fetch their secrets', () => {
  it('work with those secrets, behind their own proxies and behind a load balancer', async () => {
    const addresses = cloud.balancers.all.flatMap((balancer) => balancer.addresses);
    expect(addresses.length).toBeGreaterThan(1);
    for (const address of [FLOATING, ...addresses]) await carries(`${address}:5672`);
    for (const broker of Object.values(BROKERS)) {
      expect(await instances.machine(broker).execOrThrow('cat /etc/brokers/secrets/erlang-cookie')).toBe(
        COOKIE,
      );
    }
  });

  it('show their statistics to who knows the password', async () => {
    const url = environments.outputs('kms')['statistics_url'] as string;
    const authorization = `Basic ${Buffer.from(`admin:${PASSWORDS.statistics}`).toString('base64')}`;
    expect((await fetch(url)).status).toBe(401);
    expect((await fetch(url, { headers: { authorization } })).status).toBe(200);
  });

  it('retry a denied secret with backoff, and become healthy once it is available', async () => {
    const [name, proxy] = ['kms-statistics-password', instances.machine(PROXY)];
    services.kms.delete(name);
    services.journal.length = 0;
    await proxy.execOrThrow(
      'rm /etc/brokers/secrets/statistics-password; systemctl --no-block restart proxy',
    );
    const asked = (): number => services.journal.filter((call) => call.includes(name)).length;
    await eventually('the first refusal', 30, () => Promise.resolve(asked() > 0 ? true : undefined));
    await new Promise((resolve) => setTimeout(resolve, 9000));
    expect(asked()).toBeLessThan(5);
    services.kms.set(name, { versions: { v1: PASSWORDS.statistics } });
    await instances.ready([PROXY]);
    expect(await proxy.execOrThrow('ls /run/brokers-prepare.pause 2>/dev/null || true')).toBe('');
  });

  it('come back after a power cut while nothing answers for the secrets', async () => {
    services.stop();
    await instances.machine(BROKERS.kms).powerOff();
    await instances.machine(BROKERS.kms).boot();
    await instances.ready();
    await carries(`${FLOATING}:5672`);
  });
});

describe('a pair of proxies', () => {
  it('moves the virtual IP when its holder loses power, and the holder comes back without it', async () => {
    const holds = async (name: string): Promise<boolean> =>
      (await instances.machine(name).execOrThrow('ip -4 address')).includes(`${FLOATING}/`);
    const [first, second] = (await holds(PROXY)) ? PROXIES : ([...PROXIES].reverse() as [string, string]);
    await instances.machine(first).powerOff();
    await eventually(
      `${second} holds the address`,
      10,
      async () => ((await holds(second)) ? true : undefined),
      20,
    );
    await carries(`${FLOATING}:5672`);
    await instances.machine(first).boot();
    await instances.ready([first]);
    expect([await holds(first), await holds(second)]).toEqual([false, true]);
  });

  it('has proxies that stop in order with their engine, start with that, and keep their log', async () => {
    const log = await stoppedWithEngine(instances.machine(PROXY), 'proxy');
    await instances.ready([PROXY]);
    expect(await log()).toContain('Stopped Keepalived');
  });
});

it('environments are destroyed without a trace', async () => {
  for (const name of ['kms', 'oos']) {
    const destroyed = await environments.destroy(name);
    expect(destroyed.code, destroyed.output).toBe(0);
  }
  expect(cloud.provider.size()).toBe(0);
});
