import { tableOf } from '../../lib/ssh/agent/check/findings';
import { machineFindings } from '../../lib/ssh/agent/check/machine-checks';
import { factsIn, Server } from '../../lib/ssh/agent/check/server';
import { SshRequest } from '../../lib/ssh/agent/request';

const FACTS = `system Debian 13
family debian
processor aarch64
MemTotal 4194304 kB
MemAvailable 2097152 kB
vm.max_map_count 1048576
vm.overcommit_memory 1
name 127.0.1.1 server
docker 29.1.0
disk data 51200 10 /data
address 10.0.0.11 eth0
listener tcp 22 program sshd`;
const service = {
  container: 'shop.cache-1.server',
  settings: { memoryMiB: 1024 },
  ports: [{ protocol: 'tcp', from: 6379, to: 6379 }],
};
const groups = [
  { hosts: [{ name: 'cache-1', address: '10.0.0.11', memoryMiB: 1024, hasData: true, services: [service] }] },
];
const REQUEST = { pool: { name: 'shop' }, groups } as unknown as SshRequest;

function serverWith(facts = FACTS, more: object = {}): Server {
  const found = {
    login: 'a',
    address: '10.0.0.11',
    boot: 'a',
    others: [],
    units: [],
    missing: [],
    packages: [],
  };
  return { ...found, ahead: { least: -0.1, most: 0.1 }, facts: factsIn(facts), ...more } as unknown as Server;
}

function troublesOf(server: Server): string[] {
  const all = [server, ...['b', 'c'].map((boot) => serverWith(FACTS, { boot }))];
  return machineFindings(server, REQUEST, all).flatMap(({ topic, verdict }) =>
    verdict === 'ok' ? [] : `${topic} ${verdict}`,
  );
}

describe('the check of a machine', () => {
  it.each([
    ['29.1.0', '20.10.24+dfsg1', []],
    ['29.1.0', '20.10.9', ['docker FAILED']],
    ['29.1.0', 'silent /usr/bin/docker', ['docker FAILED']],
    ['docker 29.1.0', '', ['docker FAILED']],
    ['family debian', 'family kylin', ['system warning']],
    ['family debian', 'lacks systemd', ['system FAILED']],
    ['1.1 server', '1.1 server cache-1', ['address FAILED']],
    ['22 program sshd', '6379 container shop.cache-1.server', []],
    ['22 program sshd', '6379 container shopping', ['ports FAILED']],
    ['tcp 22', 'udp 6379', []],
    ['2097152', '524288', ['memory warning']],
    ['51200 10', '51200 90', ['disk warning']],
    ['name 127', 'kept mnesia\nname 127', ['data FAILED']],
    ['name 127', 'kept other-1\nkept .cdktf-brokers\nname 127', []],
    ['memory 1', 'memory 0', ['kernel warning']],
  ])('with "%s" as "%s" finds %j', (usual, other, troubles) => {
    expect(FACTS).toContain(usual);
    expect(troublesOf(serverWith(FACTS.replace(usual, other)))).toEqual(troubles);
  });

  it.each([
    [{ least: -20, most: 20 }, []],
    [{ least: 5, most: 6 }, ['clock warning']],
    [{ least: -100, most: -99 }, ['clock FAILED']],
  ])('with a clock that is ahead by %j finds %j', (ahead, troubles) => {
    expect(troublesOf(serverWith(FACTS, { ahead }))).toEqual(troubles);
  });

  it('lets a deploy reach a full machine that gets nothing new', () => {
    const full = FACTS.replace('51200 10', '0 100');
    expect(troublesOf(serverWith(full))).toEqual(['disk FAILED']);
    expect(troublesOf(serverWith(full, { units: [service.container], own: { record: { groups } } }))).toEqual(
      ['disk warning'],
    );
  });

  it('names the processor as Docker does', () => {
    expect(factsIn(FACTS).architecture).toBe('arm64');
  });

  it('prints once what all machines share', () => {
    const findings = ['a', 'b'].map(
      (machine) => ({ machine, topic: 'ports', verdict: 'ok', text: 'free' }) as const,
    );
    const full = { machine: 'b', topic: 'disk', verdict: 'FAILED', text: 'full', cure: 'make room' } as const;
    expect(tableOf([...findings, full], 2).split('\n')).toEqual([
      'CHECK  MACHINE  RESULT  FINDING',
      'ports  all      ok      free',
      'disk   b        FAILED  full',
      '                        -> make room',
    ]);
  });
});
