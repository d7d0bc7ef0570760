// Stops all units of a server, as its shutdown does, and prints how long clients wait compared with a kill.
// The life cycle on servers covers Valkey.
import { eventually } from '../../scripts/command';
import { Machine } from '../../simulator/lib';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { ServersSite } from '../../test/e2e/contract/servers-site';
import { slowDownTraffic } from '../../test/e2e/traffic/pace';

const UNITS = '$(cd /etc/systemd/system && echo local.*.service)';
const KILL = 'docker kill $(docker ps --quiet)';

describe.each([
  ['rabbitmq', '172.25.13.0/24'],
  ['kafka', '172.25.14.0/24'],
  ['zookeeper', '172.25.15.0/24'],
  ['rocketmq', '172.25.16.0/24'],
] as const)('%s under systemd', (product, subnet) => {
  let site: ServersSite;
  let cluster: DeployedRow;

  async function stop(machine: Machine): Promise<void> {
    await machine.execOrThrow(`systemctl stop ${UNITS}`);
    // Java ends with 143 after a SIGTERM. A container that had to be killed ends with 137.
    const codes = await machine.execOrThrow(`systemctl show -P ExecMainStatus ${UNITS}`);
    expect(codes).toMatch(/^((0|143)\s*)+$/);
  }

  async function start(machines: readonly Machine[]): Promise<void> {
    await Promise.all(machines.map((machine) => machine.execOrThrow(`systemctl start ${UNITS}`)));
    await eventually('all serve', 300, () => cluster.succeeds('status'));
  }

  beforeAll(async () => {
    slowDownTraffic(5);
    site = await ServersSite.start(`stops-${product}`, subnet, []);
    cluster = await DeployedRow.of(product, site.place);
    await cluster.mustApply();
  });

  afterAll(async () => {
    await site.remove();
    await cluster.remove();
  });

  it.each([
    ['stopped', stop],
    ['killed', (machine: Machine) => machine.execOrThrow(KILL)],
  ])('loses nothing while each server in turn is %s', async (how, end) => {
    await cluster.underTraffic(`${product}, each server ${how}`, async (traffic) => {
      // RocketMQ's client knows only the proxy of the last server.
      for (const machine of site.servers.machines.slice(0, product === 'rocketmq' ? -1 : undefined)) {
        await end(machine);
        await traffic.goesOn();
        await start([machine]);
      }
    });
  });

  it('stops on all servers at once without a kill, and comes back by itself', async () => {
    await cluster.underTraffic(`${product}, all servers stopped`, async () => {
      const { machines } = site.servers;
      const began = performance.now();
      await Promise.all(machines.map(stop));
      console.log(
        `${product}: all servers have stopped after ${((performance.now() - began) / 1000).toFixed(1)} s`,
      );
      await start(machines);
    });
  });
});
