import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../../scripts/command';
import { engineImages } from '../../../scripts/engine-images';
import { MachineCloud, MachineNetwork, Registry, startMachineCloud } from '../../../simulator/lib';
import { agentLines } from '../support/agent-lines';
import { Environments } from '../support/environments';
import { prodSettings } from '../support/prod-settings';
import { expectNoLoss } from '../support/steady-traffic';
import { loginOf, RocketMqAccess, rocketMqClient } from '../traffic/rocketmq';
import { Traffic } from '../traffic/traffic';

const CIDR = '172.30.144.0/20';
const HOSTS = [1, 2, 3].map((number) => `prod-rocketmq-${number}`);

let network: MachineNetwork;
let cloud: MachineCloud;
let environments: Environments;
let settings: object;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-mq-ecs', CIDR);
  cloud = await startMachineCloud(network);
  const registry = await Registry.start(network, {
    address: '172.30.159.5',
    images: [engineImages().rocketmq],
  });
  settings = {
    ...prodSettings(registry, engineImages(), CIDR),
    frontEnd: 'slb',
    architecture: 'rocketmq',
    groups: 1,
    queues: undefined,
    topics: ['orders'],
    readyTimeoutSeconds: 600,
  };
  environments = new Environments(cloud.provider.environment, { prod: settings });
});

afterAll(async () => {
  await network.remove();
  environments.remove();
  cloud.stop();
});

/** Clients that publish and consume through the load balancer; the consumer begins after `consumeAfter`. */
function traffic(consumeAfter?: Promise<unknown>): Promise<Traffic> {
  const access = environments.outputs('prod') as unknown as RocketMqAccess;
  return Traffic.start(rocketMqClient(loginOf(access), 'orders', consumeAfter));
}

/** Takes the machine of `host` or its disk away under traffic that nobody has consumed yet, and deploys. */
async function lose(host: string, what: 'machine' | 'disk'): Promise<void> {
  let replaced = (): void => undefined;
  const clients = await traffic(new Promise<void>((done) => (replaced = done)));
  await clients.goesOn(200);
  await (what === 'machine' ? cloud.instances.lose(host, 'kept') : cloud.instances.loseDisk(host, 'lost'));
  const { code, output } = await environments.deploy('prod');
  expect(code, output).toBe(0);
  replaced();
  await expectNoLoss(`the ${what} of ${host} is lost`, clients);
  expect((await environments.plan('prod')).output).toContain('No changes.');
}

/** Names of the hosts whose brokers are masters, in the order of their groups, as `npm run status` tells. */
async function masters(): Promise<readonly (string | undefined)[]> {
  const { output } = await environments.status('prod');
  console.log(output);
  const found = [...output.matchAll(/^ +(\S+), broker-\w .*, master of (\S+)/gm)];
  return found.sort(([, , one = ''], [, , other = '']) => one.localeCompare(other)).map(([, host]) => host);
}

describe('RocketMQ on machines', () => {
  it('is deployed when it serves, and has no changes after it', async () => {
    const started = performance.now();
    const deployed = await environments.deploy('prod');
    expect(deployed.code, deployed.output).toBe(0);
    console.log(`deploy to serving: ${((performance.now() - started) / 1000).toFixed(1)} s, three machines`);
    expect((await environments.plan('prod')).output).toContain('No changes.');
    expect(await masters()).toHaveLength(1);
  });

  it('loses nothing that was confirmed when the power of the master is cut', async () => {
    const [master = ''] = await masters();
    const clients = await traffic();
    await clients.goesOn();
    await cloud.instances.machine(master).powerOff();
    await clients.goesOn();
    expect(await masters()).toEqual([expect.not.stringContaining(master)]);
    await cloud.instances.machine(master).boot();
    await expectNoLoss('the machine of a master without power', clients, 45);
    await eventually('all hosts serve', 300, async () =>
      (await environments.status('prod')).code === 0 ? true : undefined,
    );
  });

  it('gives a machine that takes the place of a lost one its disk', async () => {
    await lose((await masters())[0] ?? '', 'machine');
  });

  it('gives a machine that has lost its disk all messages again', async () => {
    await lose((await masters())[0] ?? '', 'disk');
  });

  it('takes no messages on a disk that is nearly full, and loses none', async () => {
    const machine = cloud.instances.machine((await masters())[0] ?? '');
    const clients = await traffic();
    await clients.goesOn();
    const free = "df --output=avail --block-size=1 $disk | awk 'END { print int($1 * 0.93) }'";
    await machine.must(`disk=/var/lib/brokers/data; fallocate --length "$(${free})" $disk/full`);
    await eventually('the broker takes no messages', 60, async () => {
      const before = clients.count;
      await new Promise((resolve) => setTimeout(resolve, 3000));
      return clients.count === before ? true : undefined;
    });
    await machine.must('rm /var/lib/brokers/data/full');
    await clients.goesOn();
    await expectNoLoss('a disk that is nearly full', clients);
  });

  it('gets a group of brokers and a topic more, while the others go on', async () => {
    // It gets a broker of the new group.
    const since = (): Promise<string> =>
      cloud.instances
        .machine(HOSTS[1] ?? '')
        .must('docker inspect --format={{.State.StartedAt}} name-server broker-a proxy');
    const [before, clients] = [await since(), await traffic()];
    environments.write('prod', { ...settings, groups: 2, topics: ['orders', 'returns'] });
    const { code, output } = await environments.apply('prod');
    expect(code, output).toBe(0);
    console.log(agentLines(output).join('\n'));
    await expectNoLoss('a group more', clients, 10);
    expect(await since()).toBe(before);
    expect(new Set(await masters()).size).toBe(2);
  });

  it('gives the group up again once its messages are consumed, and its brokers stop', async () => {
    const clients = await traffic();
    environments.write('prod', { ...settings, groups: 1, topics: ['orders', 'returns'] });
    const { code, output } = await environments.apply('prod');
    expect(code, output).toBe(0);
    await expectNoLoss('a group less', clients, 10);
    expect(await masters()).toHaveLength(1);
    for (const host of HOSTS)
      expect(await cloud.instances.machine(host).must('docker ps --format={{.Names}}')).not.toContain(
        'broker-b',
      );
    expect((await environments.plan('prod')).output).toContain('No changes.');
  });
});

describe('RocketMQ with fixed masters on two machines', () => {
  it('has a master on each, and goes on when one loses its power', async () => {
    const destroyed = await environments.destroy('prod');
    expect(destroyed.code, destroyed.output).toBe(0);
    environments.write('prod', { ...settings, nodes: 2, groups: 2, replication: 'async' });
    const deployed = await environments.deploy('prod');
    expect(deployed.code, deployed.output).toBe(0);
    const [first = '', second = ''] = HOSTS;
    expect(await masters()).toEqual([first, second]);
    const clients = await traffic();
    await clients.goesOn();
    await cloud.instances.machine(second).powerOff();
    await clients.goesOn();
    await cloud.instances.machine(second).boot();
    await expectNoLoss('a machine with a fixed master without power', clients);
    expect(await masters()).toEqual([first, second]);
  });

  it('gives a master that has lost its disk all messages again, which its slave has', async () => {
    await lose(HOSTS[0] ?? '', 'disk');
    expect(await masters()).toEqual(HOSTS.slice(0, 2));
  });
});
