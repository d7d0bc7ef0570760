import { Finding } from '../../lib/rollout/agent/findings';
import { machineFindings } from '../../lib/ssh/agent/check/machine-checks';
import { factsIn, Server } from '../../lib/ssh/agent/check/server';
import { SshRequest } from '../../lib/ssh/agent/request';

/** The facts of a server that passes the check. */
export const FACTS = `system Debian 13
family debian
processor aarch64
MemTotal 4194304 kB
MemAvailable 2097152 kB
vm.max_map_count 1048576
vm.overcommit_memory 1
name 127.0.1.1 server
docker 29.1.0
disk data 51200 10 /data
address 127.0.0.1 lo
address 10.0.0.11 eth0
listener tcp 22 program sshd`;

export const service = {
  container: 'shop.cache-1.server',
  settings: { memoryMiB: 1024 },
  ports: [
    { protocol: 'tcp', from: 6379, to: 6379, audience: 'clients' },
    { protocol: 'tcp', from: 21_000, to: 21_000, audience: 'operators' },
    { protocol: 'tcp', from: 21_001, to: 21_001 },
    { protocol: 'vrrp', from: 0, to: 0, audience: 'group' },
  ],
};

export const groups = [
  {
    floatingAddress: '10.0.0.100',
    hosts: [{ name: 'cache-1', address: '10.0.0.11', memoryMiB: 1024, hasData: true, services: [service] }],
  },
];

export function serverWith(facts = FACTS, more: object = {}): Server {
  const found = { login: 'a', address: '10.0.0.11', boot: 'a', others: [], units: [], missing: [] };
  return { ...found, ahead: { least: -0.1, most: 0.1 }, facts: factsIn(facts), ...more } as unknown as Server;
}

/** Checks `server` as one of three. */
export function findingsOf(server: Server, options: Partial<SshRequest> = {}): readonly Finding[] {
  const request = { pool: { name: 'shop' }, groups, ...options } as unknown as SshRequest;
  const all = [server, ...['b', 'c'].map((boot) => serverWith(FACTS, { boot }))];
  return machineFindings(server, request, all);
}
