import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { eventually, must } from '../../scripts/command';
import { Servers } from '../../simulator/lib';
import { generatedSecrets } from '../../test/e2e/contract/secrets';
import { ThreeServers } from '../../test/e2e/servers/three-servers';

const TRACES =
  'ls -d /etc/brokers /opt/brokers /var/lib/brokers 2>/dev/null || :; docker images --quiet; ip -4 -o address';
let servers: Servers;
let deployment: ThreeServers;
let untouched: string[];

/** Breaks a machine until the test ends. */
async function breaks(number: number, script: string, repair: string): Promise<void> {
  const machine = deployment.machine(number);
  await machine.execOrThrow(script);
  onTestFinished(async () => {
    await machine.execOrThrow(repair);
  });
}

/** Resolves to the error of a deploy, which must leave all machines as they were. */
async function rejection(): Promise<string> {
  const error = await deployment.errorOf({});
  expect(await deployment.onEach(TRACES)).toEqual(untouched);
  return error;
}

beforeAll(async () => {
  servers = await Servers.start('e2e-servers-check', '172.25.3.0/24');
});

beforeEach(async () => {
  deployment = new ThreeServers(servers, {
    caches: 3,
    pair: { floatingAddress: servers.network.addressAt(100) },
  });
  untouched = await deployment.onEach(TRACES);
});

afterEach(() => deployment.remove());
afterAll(() => servers.remove());

it('names a wrong key, a changed host key and a sudo that wants a password', async () => {
  await breaks(1, 'mv ~ops/.ssh ~ops/away', 'mv ~ops/away ~ops/.ssh');
  await breaks(
    3,
    'sed -i s/NOPASSWD/PASSWD/ /etc/sudoers.d/ops',
    'sed -i s/PASSWD/NOPASSWD/ /etc/sudoers.d/ops',
  );
  const [known, config] = [
    join(deployment.directory, 'known hosts'),
    join(deployment.directory, 'ssh config'),
  ];
  const other = await must('ssh-keygen', '-y', '-f', join(servers.folder, 'key'));
  writeFileSync(
    known,
    readFileSync(join(servers.folder, 'known_hosts'), 'utf8').replace(/(?<=\.12 ).*/, other),
  );
  writeFileSync(
    config,
    `StrictHostKeyChecking no\nUserKnownHostsFile "${known}"\nInclude ${servers.sshConfig}\n`,
  );
  deployment.place({ sshConfig: config });
  const error = await rejection();
  expect(error).toMatch(/\.11 FAILED it accepts none of your keys .*? -> load the key/);
  expect(error).toContain('.12 FAILED its host key has changed -> find out why');
  expect(error).toContain(
    '.13 FAILED its user cannot become root (sudo: a password is required) -> log in as root',
  );
  writeFileSync(known, '');
  expect(await rejection()).toContain('.11 FAILED its host key is not known');
});

it('has a full disk, a taken port, closed ways and too little memory in one table', async () => {
  await breaks(1, 'mount -t tmpfs -o size=1m full /srv && fallocate -l 1m /srv/all', 'umount /srv');
  await breaks(
    2,
    'systemd-run --unit=squatter systemd-socket-activate -a -l 6379 true',
    'systemctl stop squatter',
  );
  await breaks(2, 'iptables -A INPUT -p 112 -j DROP', 'iptables -F INPUT');
  await breaks(3, 'iptables -A INPUT -p tcp --dport 26379 -j REJECT', 'iptables -F INPUT');
  // An outgoing connection from a port keeps the check from listening on it.
  const client =
    'import socket, time; s = socket.create_connection(("127.0.0.1", 22), 5, ("", 26379)); time.sleep(600)';
  await breaks(1, `systemd-run --unit=client python3 -c '${client}'`, 'systemctl stop client');
  deployment.place({ dataDirectory: '/srv/data' });
  deployment.change({ pair: { floatingAddress: servers.network.addressAt(100), memoryMiB: 1_000_000 } });
  const { code, output } = await deployment.brokers('check');
  for (const table of [output.replace(/\s+/g, ' '), await rejection()]) {
    expect(table).toContain('.11 FAILED /srv/data has 0 MiB free, and needs 2048 -> free some space');
    expect(table).toContain('.12 FAILED cache-2 needs 6379, which the program systemd-socket-');
    expect(table).toContain('.11 FAILED cannot reach VRRP on 172.25.3.12');
    expect(table).toContain('.12 FAILED cannot reach 26379 on 172.25.3.13');
    expect(table).not.toMatch(/cannot reach \S+ on 172\.25\.3\.11/);
    expect(table).toMatch(/\.11 FAILED its hosts get 100\d{4} of/);
  }
  expect(code).toBe(1);
});

it('finds a machine that has two names, also behind a jump host', async () => {
  const [first = '', second = ''] = servers.logins;
  appendFileSync(servers.sshConfig, `Host twin\n  HostName 172.25.3.11\n  User ops\n  ProxyJump ${second}\n`);
  deployment.place({ machines: [first, second, { login: 'twin', address: '172.25.3.13' }] });
  const error = await rejection();
  expect(error).toContain('twin FAILED is the same machine as ops@172.25.3.11');
  expect(error).toContain('twin FAILED no interface has 172.25.3.13');
});

it('rejects a virtual IP that is taken, or that the network drops', async () => {
  await breaks(1, 'iptables -A INPUT -s 172.25.3.100 -j DROP', 'iptables -F INPUT');
  expect(await rejection()).toMatch(
    /the network does not route 172.25.3.100 to this machine -> .* leave out floatingAddress/,
  );
  const { address } = await servers.add();
  untouched = await deployment.onEach(TRACES);
  deployment.change({ pair: { floatingAddress: address } });
  expect(await rejection()).toContain(`a machine or a router answers for ${address}`);
});

it('names userns-remap, Podman, other interfaces and automatic reboots', async () => {
  const engine = 'systemctl reset-failed docker && systemctl restart docker';
  await breaks(
    1,
    `echo '{ "userns-remap": "default" }' >/etc/docker/daemon.json && ${engine}`,
    `rm /etc/docker/daemon.json && ${engine}`,
  );
  await breaks(
    1,
    `ip link add public type veth peer name peer && ip address add 192.0.2.7/24 dev public
      echo 0 >/proc/sys/net/ipv6/conf/public/disable_ipv6 && ip address add 2001:db8::7/64 dev public
      ip link add private type bridge && ip address add 198.51.100.1/24 dev private`,
    'ip link delete public && ip link delete private',
  );
  await breaks(
    2,
    `printf '#!/bin/sh\\necho podman version 5.4.0\\n' >/usr/local/bin/docker && chmod +x /usr/local/bin/docker
      mv /etc/os-release /etc/os-release.real && printf 'ID=rocky\\nID_LIKE=rhel\\nVERSION_ID=9.6\\n' >/etc/os-release`,
    'rm /usr/local/bin/docker && mv /etc/os-release.real /etc/os-release',
  );
  await breaks(
    3,
    `ln -s /bin/true /usr/local/bin/unattended-upgrade && mkdir -p /etc/systemd/journald.conf.d
      echo 'Unattended-Upgrade::Automatic-Reboot "true";' >/etc/apt/apt.conf.d/60reboot
      printf '[Journal]\\nStorage=volatile\\n' >/etc/systemd/journald.conf.d/volatile.conf`,
    'rm /usr/local/bin/unattended-upgrade /etc/apt/apt.conf.d/60reboot /etc/systemd/journald.conf.d/volatile.conf',
  );
  const timer = 'dnf-automatic-install.timer';
  await breaks(
    3,
    `printf '[Install]\\nWantedBy=timers.target\\n' >/etc/systemd/system/${timer} && systemctl enable ${timer}`,
    `systemctl disable ${timer} && rm /etc/systemd/system/${timer}`,
  );
  const table = (await deployment.brokers('check')).output.replace(/\s+/g, ' ');
  expect(table).toMatch(/\.11 FAILED Docker \S+ has userns-remap/);
  expect(table).toMatch(
    /\.12 FAILED the docker command runs Podman.* dnf remove podman-docker .*releasever\/9\//,
  );
  expect(table.match(/\S+ warning ports [\d, ]+ can be reached on .*?\)/g)).toEqual([
    expect.stringMatching(/\.11 warning ports .*6379.* on public \(192\.0\.2\.7, 2001:db8::7\)$/),
  ]);
  expect(table).toContain('.13 warning unattended-upgrades reboots the machine');
  expect(table).toContain('.13 warning dnf-automatic may upgrade Docker');
  expect(table).toContain('.13 warning the journal is lost at each reboot');
});

it('brings pruned images back, upgrades a unit without a restart, and leaves no file of that', async () => {
  const [machine, units] = [deployment.machine(3), 'local.cache-3.server local.cache-3.sentinel'];
  const prune = (more = ':') =>
    machine.execOrThrow(`systemctl stop ${units} && docker system prune --all --force && ${more}
      [ -z "$(docker images --quiet)" ] && systemctl start ${units}`);
  const serves = () => eventually('all serve', 120, () => deployment.succeeds('status'));
  const rollOut = () => deployment.renew('cache_roll-out').then(() => deployment.mustApply());
  deployment.place({ removalPolicy: 'delete' });
  await deployment.outputOf({ pair: undefined });
  await prune();
  await serves();
  expect((await deployment.plan()).output).toContain('No changes.');

  await prune('rm /var/lib/brokers/images/local/*');
  expect((await deployment.brokers('status', '--verbose')).output).toMatch(
    /image \S+ is missing .*: run npx cdktf deploy/,
  );
  await deployment.mustApply();
  expect(await machine.execOrThrow('ls /var/lib/brokers/images/local')).toMatch(/\.tar$/m);
  expect((await deployment.plan()).output).toContain('No changes.');

  // The same, together with a roll-out of the group.
  await prune('rm /var/lib/brokers/images/local/*');
  await rollOut();

  // Removes the lines of the units that take effect at the next start.
  await machine.execOrThrow(`sed -Ei '/^(Unset)?Environment=|docker load/d' /etc/systemd/system/local.*
    systemctl daemon-reload && systemctl restart ${units}`);
  await serves();
  const containers = await deployment.onEach('docker ps --quiet');
  await rollOut();
  expect(await deployment.onEach('docker ps --quiet')).toEqual(containers);
  expect(await machine.execOrThrow('cat /etc/systemd/system/local.*')).toContain('docker load');

  const additions = 'find /etc /var/lib/brokers -name "*cdktf-brokers*" -o -name images -o -name needrestart';
  expect(await machine.execOrThrow(additions)).toContain('/etc/apt/apt.conf.d/99cdktf-brokers-local');
  expect(await machine.execOrThrow('apt-config dump')).toContain('Package-Blacklist:: "containerd"');
  expect(await deployment.applyDestroy()).toMatchObject({ code: 0 });
  expect(await machine.execOrThrow(additions)).toBe('');
});

it('destroys without an unreachable machine only on confirmation', async () => {
  await deployment.machine(3).powerOff();
  expect(await deployment.errorOf({})).toContain('.13 FAILED it does not answer');
  const secrets = generatedSecrets(deployment.directory);
  expect(secrets.length).toBeGreaterThan(2);
  const [, entry] =
    /BROKERS_WITHOUT=(172\.25\.3\.13@\w+)/.exec((await deployment.applyDestroy()).output) ?? [];
  expect(entry).toContain('172.25.3.13@');
  expect(generatedSecrets(deployment.directory)).toEqual(secrets);
  deployment.environment['BROKERS_WITHOUT'] = entry;
  expect(await deployment.applyDestroy()).toMatchObject({ code: 0 });
});
