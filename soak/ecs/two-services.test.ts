import { App, TerraformStack } from 'cdktf';
import { createConnection } from 'node:net';
import { text } from 'node:stream/consumers';
import { DockerInstallation } from '../../lib/alicloud/docker-installation';
import { EcsPlatform } from '../../lib/alicloud/ecs-platform';
import { MachineImage } from '../../lib/alicloud/machine-image';
import { Network } from '../../lib/alicloud/network';
import { AlibabaCloudProvider } from '../../lib/alicloud/provider';
import { Peer } from '../../lib/core/connections/peer';
import { Port } from '../../lib/core/connections/port';
import { Images } from '../../lib/core/images';
import { nodeScript } from '../../lib/core/node/script';
import { Secret } from '../../lib/core/secret';
import {
  AlicloudProvider,
  InstanceMachines,
  Machine,
  MachineNetwork,
  Registry,
  startAlicloudProvider,
} from '../../simulator/lib';
import { eventually } from '../../scripts/command';
import { resourcesAlone } from '../../test/e2e/support/resources-alone';
import { TerraformFolder } from '../../test/e2e/support/terraform';
import { NEIGHBOUR, PAGE_PORT, TWO_IMAGES, TwoServices } from '../../test/e2e/support/two-services';

const CIDR = '172.30.26.0/24';
const SERVICES = ['page', 'store'] as const;
/** The text of the script, because it is not installed on the machine. */
const FIRST_BOOT = nodeScript('host-first-boot').text;

const folder = new TerraformFolder();
let network: MachineNetwork;
let provider: AlicloudProvider;
let instances: InstanceMachines;
let machine: Machine;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-services', CIDR);
  provider = await startAlicloudProvider();
  instances = new InstanceMachines(network, provider);
  const registry = await Registry.start(network, {
    address: '172.30.26.5',
    images: Object.values(TWO_IMAGES),
  });
  folder.write(synthesised(registry));
  const applied = await folder.apply(provider.environment);
  expect(applied.code, applied.output).toBe(0);
  machine = await instances.start('two-1', { image: 'plain' });
});

afterAll(async () => {
  await network.remove();
  folder.remove();
  provider.stop();
});

/** Synthesises one machine with both services, open to the test network. */
function synthesised(registry: Registry): object {
  const stack = new TerraformStack(new App(), 'services');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const platform = new EcsPlatform(stack, 'ecs', {
    network: new Network(stack, 'network', { cidr: CIDR, zones: ['cn-hangzhou-h'] }),
    images: Images.fromRegistry({
      page: registry.nameOf(TWO_IMAGES.page),
      store: registry.nameOf(TWO_IMAGES.store),
    }),
    machineImage: MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    machines: { two: { instanceType: 'ecs.g8i.large', zoneSpread: 1 } },
    docker: DockerInstallation.fromDistribution(),
    engine: { insecureRegistries: [registry.endpoint] },
    registryLogin: {
      server: registry.endpoint,
      username: 'robot',
      password: Secret.generate(stack, 'registry-password'),
    },
    deletionProtection: false,
  });
  const placed = new TwoServices(stack, 'two', { platform, name: 'two' });
  placed.connections.allowFrom(Peer.ipv4(CIDR), Port.tcp(PAGE_PORT));
  return resourcesAlone(stack);
}

/** Waits until both services report that they are healthy. */
async function serve(): Promise<void> {
  for (const name of SERVICES) {
    await eventually(`${name} serves`, 120, async () => {
      const ready = `docker exec ${name} /opt/brokers/bin/${name}-ready --wait 5`;
      const { code, output } = await machine.exec(ready);
      if (code !== 0) throw new Error(output);
      return true;
    });
  }
}

/** Returns what the `page` service sends to a client that connects from outside the machine. */
function page(): Promise<string> {
  return text(createConnection({ host: machine.address, port: PAGE_PORT, timeout: 5000 }));
}

/** Runs a command against the store in its container, with the password of a service. Returns the reply. */
function store(command: string, passwordOf: (typeof SERVICES)[number] = 'store'): Promise<string> {
  const password = `"$(cat /etc/brokers/services/${passwordOf}/secrets/password)"`;
  return machine.must(`docker exec store redis-cli --no-auth-warning -a ${password} ${command} 2>&1`);
}

/** Returns how often each service has started, as recorded on its volume. */
function starts(): Promise<string> {
  return machine.must('cd /var/lib/brokers/data; grep -c started page/data/starts store/data/starts');
}

describe('a machine with two services', () => {
  it('boots from its user data, installs Docker by the package of its distribution, and both are healthy', async () => {
    const report = await machine.waitForCloudInit(600);
    expect(report).toMatchObject({ status: 'done', complaints: [] });
    await serve();
    console.log(
      `two services: ${instances.instance('two-1').userData.length} bytes of user data, cloud-init through after ` +
        `${report.seconds.toFixed(1)} s\n${await instances.stages('two-1')}`,
    );
    expect(await machine.exec(FIRST_BOOT)).toMatchObject({ code: 0, output: '' });
  });

  it('keeps no password of the registry where Docker would', async () => {
    expect(await machine.must('cat /opt/brokers/host/registry-password')).toMatch(/^\w{20,}$/);
    const folders = ['~root/.docker', '/.docker', '/run/brokers-registry.*'];
    expect(await machine.must(`ls -d ${folders.join(' ')} 2>/dev/null || true`)).toBe('');
  });

  it('has a secret of one name for each, in its own files', async () => {
    const password = await machine.must('cat /etc/brokers/services/page/secrets/password');
    expect(await page()).toBe(`hello ${password}\n`);
    expect(await store('ping')).toBe('PONG');
    expect(await store('ping', 'page')).toContain('WRONGPASS');
  });

  it('has the data of each in its own folder of the disk', async () => {
    expect(await machine.must('findmnt --noheadings --output=SOURCE /var/lib/brokers/data')).toBe('/dev/vdb');
    expect(await starts()).toBe('page/data/starts:1\nstore/data/starts:1');
    expect(await store('set kept yes')).toBe('OK');
    expect(await machine.must('ls /var/lib/brokers/data/store/data')).toContain('appendonlydir');
  });

  it('shows a container nothing of the other, and knows the names of hosts itself', async () => {
    const seen = 'find /etc/brokers /opt/brokers -name "*page*" -o -name services -o -name host';
    expect(await machine.must(`docker exec store ${seen}`)).toBe('');
    for (const ask of ['', 'docker exec page ', 'docker exec store ']) {
      expect(await machine.must(`${ask}getent hosts ${NEIGHBOUR.name}`)).toContain(NEIGHBOUR.address);
    }
  });

  it('restarts one and leaves the other alone', async () => {
    const id = (name: string): Promise<string> => machine.must(`docker inspect --format={{.Id}} ${name}`);
    const [before, other] = [await id('page'), await id('store')];
    await machine.put({
      '/opt/brokers/host/secrets-page.json': '[]',
      '/opt/brokers/host/fetch-secrets': 'import sys; print(*sys.argv[1:], file=open("/run/fetched", "w"))\n',
    });
    await machine.must('systemctl restart page');
    await serve();
    expect(await machine.must('cat /run/fetched')).toBe(
      '/opt/brokers/host/secrets-page.json /etc/brokers/services/page/secrets',
    );
    expect([await id('page'), await id('store')]).toEqual([expect.not.stringContaining(before), other]);
    expect(await starts()).toBe('page/data/starts:2\nstore/data/starts:1');
  });

  it('sees a first boot that did not end well when one of them does not run', async () => {
    await machine.must('systemctl stop store; rm /opt/brokers/host/booted');
    expect((await machine.exec(FIRST_BOOT)).output).toContain('first boot: it did not end well');
    await machine.must('/opt/brokers/host/bootstrap');
    await serve();
    expect(await machine.exec(FIRST_BOOT)).toMatchObject({ code: 0, output: '' });
  });

  it("pulls a pruned image again with its credentials, and ignores root's settings of the client", async () => {
    const settings = { currentContext: 'missing', proxies: { default: { httpProxy: 'http://127.0.0.1:9' } } };
    await machine.must('systemctl stop page store && docker system prune --all --force');
    expect(await machine.must('docker images --quiet')).toBe('');
    await machine.must(
      `mkdir ~root/.docker && echo '${JSON.stringify(settings)}' >~root/.docker/config.json`,
    );
    await machine.must(`systemctl set-environment DOCKER_DEFAULT_PLATFORM=linux/s390x DOCKER_API_VERSION=1.1
      systemctl start page store`);
    await eventually('the page answers', 120, page);
    await machine.must('rm -r ~root/.docker');
    await serve();
    expect(await machine.must('docker exec page env')).not.toMatch(/proxy/i);
  });

  it('keeps its containers when needrestart, installed later, finds a replaced C library', async () => {
    const runs = (): Promise<string> => machine.must('systemctl show -P InvocationID page store containerd');
    const before = await runs();
    const said = await machine.must(`export DEBIAN_FRONTEND=noninteractive
      NEEDRESTART_SUSPEND=1 apt-get install -y --no-install-recommends needrestart >/dev/null
      libc=$(readlink -f /lib/*/libc.so.6) && cp -p "$libc" "$libc.new" && mv "$libc.new" "$libc"
      needrestart -l -r a 2>&1`);
    expect(said).toMatch(/being deferred:[^]*containerd\.service/);
    expect(await runs()).toBe(before);
    const unprotected = await machine.must('rm /etc/needrestart/conf.d/zz-* && needrestart -l -b -r l');
    expect(unprotected).toContain('NEEDRESTART-SVC: page.service');
  });

  it('starts both with the engine, in their order, and after a power cut', async () => {
    await machine.must('systemctl stop docker.service docker.socket; systemctl start docker.service');
    await serve();
    const order = await machine.must(
      'for unit in page store; do systemctl show --value --property=ActiveEnterTimestampMonotonic $unit; done',
    );
    const [first = 0, second = 0] = order.split('\n').map(Number);
    expect(first).toBeGreaterThan(0);
    expect(first).toBeLessThan(second);
    await machine.powerOff();
    await machine.boot();
    await serve();
    expect(await store('get kept')).toBe('yes');
  });
});
