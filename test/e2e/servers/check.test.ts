import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { must } from '../../../scripts/command';
import { Servers } from '../../../simulator/lib';
import { generatedSecrets } from '../contract/secrets';
import { ThreeServers } from './three-servers';

const TRACES =
  'ls -d /etc/brokers /opt/brokers /var/lib/brokers 2>/dev/null || :; docker images --quiet; ip -4 -o address';
let servers: Servers;
let deployment: ThreeServers;
let untouched: string[];

/** Breaks a machine until the test ends. */
async function breaks(number: number, script: string, repair: string): Promise<void> {
  const machine = deployment.machine(number);
  await machine.must(script);
  onTestFinished(async () => {
    await machine.must(repair);
  });
}

/** Resolves to the error of a deploy, which must leave all machines as they were. */
async function refusal(): Promise<string> {
  const error = await deployment.refusalOf({});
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
  const error = await refusal();
  expect(error).toMatch(/\.11 FAILED it takes none of your keys .*? -> load the key/);
  expect(error).toContain('.12 FAILED its host key has changed -> find out why');
  expect(error).toContain(
    '.13 FAILED its user cannot become root (sudo: a password is required) -> log in as root',
  );
  writeFileSync(known, '');
  expect(await refusal()).toContain('.11 FAILED its host key is not known');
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
  deployment.place({ dataDirectory: '/srv/data' });
  deployment.change({ pair: { floatingAddress: servers.network.addressAt(100), memoryMiB: 1_000_000 } });
  const { code, output } = await deployment.brokers('check');
  for (const table of [output.replace(/\s+/g, ' '), await refusal()]) {
    expect(table).toContain('.11 FAILED /srv/data has 0 MiB free, and needs 2048 -> make room');
    expect(table).toContain('.12 FAILED cache-2 needs 6379, which the program systemd-socket-');
    expect(table).toContain('.11 FAILED does not reach VRRP of 172.25.3.12');
    expect(table).toContain('.12 FAILED does not reach 26379 of 172.25.3.13');
    expect(table).toMatch(/\.11 FAILED its hosts get 100\d{4} of/);
  }
  expect(code).toBe(1);
});

it('finds a machine that has two names, also behind a jump host', async () => {
  const [first = '', second = ''] = servers.logins;
  appendFileSync(servers.sshConfig, `Host twin\n  HostName 172.25.3.11\n  User ops\n  ProxyJump ${second}\n`);
  deployment.place({ machines: [first, second, { login: 'twin', address: '172.25.3.13' }] });
  const error = await refusal();
  expect(error).toContain('twin FAILED is the same machine as ops@172.25.3.11');
  expect(error).toContain('twin FAILED has not 172.25.3.13');
});

it('refuses a floating address that is taken, or that the network drops', async () => {
  await breaks(1, 'iptables -A INPUT -s 172.25.3.100 -j DROP', 'iptables -F INPUT');
  expect(await refusal()).toMatch(
    /the network does not lead 172.25.3.100 here -> .* leave out floatingAddress/,
  );
  const { address } = await servers.add();
  untouched = await deployment.onEach(TRACES);
  deployment.change({ pair: { floatingAddress: address } });
  expect(await refusal()).toContain(`a machine or a router answers for ${address}`);
});

it('destroys without a machine that is off only when it is told to', async () => {
  await deployment.machine(3).powerOff();
  expect(await deployment.refusalOf({})).toContain('.13 FAILED it does not answer');
  const secrets = generatedSecrets(deployment.directory);
  expect(secrets.length).toBeGreaterThan(2);
  expect((await deployment.applyDestroy()).output).toContain('BROKERS_WITHOUT=172.25.3.13');
  expect(generatedSecrets(deployment.directory)).toEqual(secrets);
  deployment.environment['BROKERS_WITHOUT'] = '172.25.3.13';
  expect(await deployment.applyDestroy()).toMatchObject({ code: 0 });
});
