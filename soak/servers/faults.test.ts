import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { Servers } from '../../simulator/lib';
import { underTraffic } from './both-products';
import { ThreeServers } from '../../test/e2e/servers/three-servers';

const BOOT = 'cat /proc/sys/kernel/random/boot_id';
let servers: Servers;
let deployment: ThreeServers;

const allServe = () => eventually('all serve', 180, () => deployment.succeeds('status'));

beforeAll(async () => {
  servers = await Servers.start('e2e-servers-faults', '172.25.1.0/24', { images: ['current-docker'] });
  const pair = { floatingAddress: servers.network.addressAt(100) };
  deployment = new ThreeServers(servers, { brokers: 3, caches: 3, pair });
});

afterAll(async () => {
  await servers.remove();
  await deployment.remove();
});

it('ends a deploy whose connections are cut while images flow, and again while hosts start', async () => {
  const cutAt = async (process: string) => {
    await eventually(process, 240, () => deployment.machine(1).must(`pgrep -f '^${process}'`));
    await deployment.hangUp();
  };
  const cuts = cutAt('docker load').then(() => cutAt('docker exec local.orders-1'));
  const [told] = await Promise.all([deployment.outputOf({}), cuts]);
  expect(told.match(/\.11: the connection was lost; reconnecting/g)?.length).toBeGreaterThanOrEqual(2);
  expect((await deployment.plan()).output).toContain('No changes.');
});

it.each([1, 2, 3])('stays available during a power cut of machine %i, and loses nothing', (number) =>
  underTraffic(deployment, `power cut of ${number}`, async (goesOn) => {
    const machine = deployment.machine(number);
    await machine.powerOff();
    await goesOn();
    await machine.boot();
    await servers.waitFor(machine);
    await allServe();
  }),
);

it('reboots all machines in turn, and loses nothing', () =>
  underTraffic(deployment, 'rolled reboot', async () => {
    const before = await deployment.onEach(BOOT);
    const told = await deployment.succeeds('reboot');
    expect(told.match(/^\S+: (?:rebooting|is back)/gm)).toEqual(
      servers.logins.flatMap((login) => [`${login}: rebooting`, `${login}: is back`]),
    );
    expect(new Set([...before, ...(await deployment.onEach(BOOT))]).size).toBe(6);
  }));

it('answers the commands of the night', async () => {
  expect(await deployment.succeeds('connect', 'orders', '--user', 'app')).toMatch(
    /^amqp:\/\/app:\w+@172\.25\.1\.100:6672/,
  );
  expect(await deployment.succeeds('logs', 'cache-1')).toContain('Ready to accept connections');
  expect(await deployment.succeeds('cli', 'cache', '--', 'valkey-cli', 'echo', `a 'b' $c`)).toBe(
    `a 'b' $c\n`,
  );
  expect(await deployment.succeeds('switch-over', 'cache')).toContain('is now led by');
  expect(await deployment.succeeds('restart', 'front')).toContain('front: restarted and healthy');
  expect(await deployment.succeeds('drill', 'orders', '--yes')).toContain(' 0 lost');
  expect(await deployment.succeeds('support')).toContain('.tar.gz');
  expect(await deployment.succeeds('check')).toMatch(/ports +all +ok/);
});
