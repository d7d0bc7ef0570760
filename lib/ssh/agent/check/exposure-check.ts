/** Finds addresses of a server on which the services answer, although `machines` does not name them. */
import { servicesAt } from '../../../machine/agent/pool/request';
import { portsText } from '../firewall';
import { SshRequest } from '../request';
import { Verdict, warning } from '../../../rollout/agent/findings';
import type { Server } from './server';

/** Warns about each interface with such an address, unless the deploy's own firewall rules protect it. */
export function exposure(server: Server, { groups, opensPorts }: SshRequest): readonly Verdict[] {
  const { address: own, facts } = server;
  if (opensPorts && facts.firewalls.length > 0 && !facts.admitsAll) return [];
  const ports = servicesAt(groups, own)
    .flatMap((service) => service.ports)
    .filter(({ protocol, audience }) => protocol !== 'vrrp' && audience !== undefined);
  if (ports.length === 0) return [];
  const recorded = [server.own, ...server.others].flatMap((tenant) => tenant?.record?.groups ?? []);
  const expected = [own, ...[...groups, ...recorded].map(({ floatingAddress }) => floatingAddress)];
  const others = [...facts.interfaces, ...facts.ipv6Interfaces].filter(
    ([address, name]) =>
      !expected.includes(address) && !address.startsWith('127.') && !facts.localBridges.includes(name),
  );
  return [...new Set(others.map(([, name]) => name))].map((name) => {
    const addresses = others.flatMap(([address, each]) => (each === name ? [address] : [])).join(', ');
    return warning(
      `ports ${portsText(ports)} can be reached on ${name} (${addresses}), which is not in machines`,
      `block them there, or enable ufw or firewalld with a default-deny policy and set openPorts: true`,
    );
  });
}
