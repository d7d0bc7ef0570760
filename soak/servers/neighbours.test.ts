import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { Servers } from '../../simulator/lib';
import { ThreeServers } from '../../test/e2e/servers/three-servers';

const INSTALL = 'apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends';
const BOOT = 'cat /proc/sys/kernel/random/boot_id';
const RULES = 'ufw show added || firewall-cmd --permanent --list-rich-rules || :';
const SETTINGS =
  'find /etc/apt/sources* /etc/docker/daemon.json /etc/hosts /etc/sysctl.d -type f -exec md5sum {} + || :';
/** Opens logins 20 s after the firewall, so that `ufw limit` counts the failed ones. */
const SLOW_BOOT = `[Unit]
Before=systemd-user-sessions.service
After=network.target
[Service]
Type=oneshot
ExecStart=/bin/sleep 20
[Install]
WantedBy=multi-user.target
`;
let servers: Servers;
let cache: ThreeServers;
let front: ThreeServers;
let before: string[];

beforeAll(async () => {
  servers = await Servers.start('e2e-servers-neighbours', '172.25.4.0/24', {
    images: ['docker', 'docker', 'plain'],
  });
  cache = new ThreeServers(servers, { caches: 3 });
  front = new ThreeServers(servers, { pair: { floatingAddress: servers.network.addressAt(100) } });
  front.place({ name: 'second', openPorts: true });
  await Promise.all([
    cache.machine(1)
      .execOrThrow(`${INSTALL} ufw && sed -i s/IPV6=yes/IPV6=no/ /etc/default/ufw && ufw logging off
      ufw limit 22/tcp && ufw allow from 172.25.4.12 to any port 6379 proto tcp && ufw --force enable
      tar -C / -c bin lib lib64 usr/bin/sleep usr/lib64 usr/lib/*/ld-linux* usr/lib/*/libc.so.6 --ignore-failed-read | docker import - theirs
      docker run --detach --name theirs --network none --restart always --stop-signal KILL theirs /bin/sleep infinity`),
    cache
      .machine(2)
      .execOrThrow(`${INSTALL} firewalld && systemctl enable --now firewalld && firewall-cmd --state`),
  ]);
  before = await cache.onEach(`${RULES}; ${SETTINGS}`);
});

afterAll(async () => {
  await servers.remove();
  await cache.remove();
  await front.remove();
});

it('leaves the firewalls alone unless configured otherwise, and installs Docker where it is missing', async () => {
  expect(await cache.errorOf({})).toContain('.13 FAILED cannot reach 6379, 26379 on 172.25.4.12');
  expect(await cache.onEach(`${RULES}; ${SETTINGS}`)).toEqual(before);
  cache.place({ openPorts: true });
  expect(await cache.outputOf({})).toContain('ops@172.25.4.13: installing docker.io, docker-cli');
});

it('recognises the services of another stack, also stopped ones', async () => {
  await cache.machine(3).execOrThrow("systemctl stop 'local.*'");
  expect(await front.errorOf({ caches: 3 })).toContain(
    'cache-3 needs 6379, 26379, which cache-3 of local uses',
  );
  await cache.succeeds('restart', 'cache-3');
});

it('resumes a killed deploy on another computer', async () => {
  front.change({ caches: 0, clients: '10.9.0.0/16' });
  await front.deployUntil(/proxy: created/);
  front.changeComputer();
  expect(await front.outputOf({})).toContain('front-2: healthy');
  expect((await front.plan()).output).toContain('No changes.');
});

it('closes a port that was removed from the code', async () => {
  const isOpen = async () => (await front.onEach(RULES)).map((rules) => rules.includes('10.9.0.0/16'));
  expect(await isOpen()).toEqual([true, true, false]);
  await front.outputOf({ clients: undefined });
  expect(await isOpen()).toEqual([false, false, false]);
});

it('makes a removed unit again, which status names, over one connection a machine', async () => {
  const logins = async () => (await front.onEach('journalctl | grep -c "Accepted publickey"')).map(Number);
  await front.machine(2).execOrThrow("systemctl stop 'second.*' && rm /etc/systemd/system/second.*");
  expect((await front.brokers('status', '--verbose')).output).toContain(
    'is not installed on ops@172.25.4.12: deploy',
  );
  await front.hangUp();
  const counted = await logins();
  expect(await front.outputOf({})).toContain('front-2, proxy: created');
  expect(await logins()).toEqual(counted.map((count) => count + 1));
});

it("updates and reboots a machine behind ufw limit, only when the other stack's group can do without it", async () => {
  const boots = await front.onEach(BOOT);
  await front.machine(1).put({ '/etc/systemd/system/slow-boot.service': SLOW_BOOT });
  await front.machine(1).execOrThrow('systemctl enable slow-boot.service');
  await front.machine(3).execOrThrow('systemctl stop local.cache-3.server');
  front.place({ systemUpdates: '2026-12' });
  const updated = front.outputOf({});
  await eventually(
    'the gates are asked',
    240,
    () =>
      front.machine(3).execOrThrow("grep -ls 'cache-3.server.*--without' /run/brokers-agent/job.*/command"),
    50,
  );
  await setTimeout(10_000);
  expect(await front.onEach(BOOT)).toEqual(boots);
  await front.machine(3).execOrThrow('systemctl start local.cache-3.server');
  expect(await updated).toMatch(/cache-1: waiting: [^]*\.11: rebooting, with front-1, cache-1/);
  expect(new Set([...boots, ...(await front.onEach(BOOT))]).size).toBe(6);
  expect(await front.machine(1).execOrThrow('journalctl --boot')).toContain(
    'Access denied for user ops by PAM',
  );
  expect(await front.machine(1).execOrThrow('iptables --list ufw-user-limit --verbose')).toMatch(
    / 0 +0 REJECT/,
  );
  expect(await front.machine(1).execOrThrow('apt-get --simulate upgrade')).toMatch(/^0 upgraded/m);
  expect((await front.plan()).output).toContain('No changes.');
});

it('removes only its own in a destroy', async () => {
  expect(await front.applyDestroy()).toMatchObject({ code: 0 });
  expect(await cache.succeeds('status', '--verbose')).toContain('cache: 3 of 3 healthy');
  expect(await cache.applyDestroy()).toMatchObject({ code: 0 });
  expect(await cache.onEach(`${RULES}; ${SETTINGS}`)).toEqual(before);
  expect(
    await cache.onEach(
      "docker ps --all --format '{{.Names}} {{.State}}'; docker images --format '{{.Repository}}'",
    ),
  ).toEqual(['theirs running\ntheirs', '', '']);
});
