import { DELIVERY_SECONDS, execOrThrow, withArguments } from '../../machine/agent/commands';
import { ReachedMachine } from '../../machine/agent/pool/pool';
import { homeOf, portText, servicesAt } from '../../machine/agent/pool/request';
import { Server } from './check/server';
import { DeclaredGuard, OpenPort, SshRequest } from './request';

/** Formats a machine's rules for `ssh-firewall`. There are none without a supported firewall. */
export function rulesFor({ rules }: SshRequest, { address, facts }: Server): readonly string[] {
  return facts.firewalls.flatMap((firewall) =>
    rules
      .filter((rule) => rule.address === address)
      .map(({ protocol, from, to, source }) =>
        [
          firewall,
          facts.interfaces.get(address),
          protocol,
          from === to ? from : `${from}-${to}`,
          source,
        ].join(' '),
      ),
  );
}

/** Adds the `rules` that are missing from the machine's firewall. */
export function openPorts(
  request: SshRequest,
  reached: ReachedMachine,
  rules: readonly string[],
): Promise<unknown> {
  return run(request, reached, 'open', rules);
}

/** Removes the rules that the deployment has added, except `kept`. */
export function closePorts(
  request: SshRequest,
  reached: ReachedMachine,
  kept: readonly string[],
): Promise<unknown> {
  return run(request, reached, 'close', kept);
}

function run(
  request: SshRequest,
  reached: ReachedMachine,
  action: string,
  rules: readonly string[],
): Promise<string> {
  const list = `${homeOf(reached.own?.name ?? request.pool.name)}/firewall.rules`;
  const command = withArguments(request.scripts.firewall, action, list, ...rules);
  return execOrThrow(reached.machine, command, `${reached.login}: its firewall rejected a rule`, {
    limitSeconds: DELIVERY_SECONDS,
  });
}

/** Says who gets in. */
export function describeGuard({ admitsPrivateNetworks }: DeclaredGuard): string {
  return admitsPrivateNetworks
    ? 'admits the hosts, and private networks to the client ports, because the code names no client'
    : 'admits only the hosts, and those whom the code names';
}

/** Lists the ports that a firewall must let through to each machine, and from where. */
export function portsNotice(request: Pick<SshRequest, 'pool' | 'groups' | 'rules' | 'guard'>): string {
  const { pool, groups, rules, guard } = request;
  const lines = pool.machines.flatMap(({ address }) => {
    const own = rules.filter((rule) => rule.address === address);
    const ports = servicesAt(groups, address).flatMap((service) => service.ports);
    const ways = [
      ...[...new Set(own.map(({ source }) => source))].map(
        (source) => [source, own.filter((rule) => rule.source === source)] as const,
      ),
      ...['clients', 'operators'].map(
        (who) =>
          [
            `your ${who}`,
            ports.filter((port) => (port.isForOperators === true ? 'operators' : port.audience) === who),
          ] as const,
      ),
    ];
    return ways.flatMap(([source, open]) =>
      open.length === 0 ? [] : `  to ${address} from ${source}: ${portsText(open)}`,
    );
  });
  const title =
    guard === undefined ? 'A firewall' : `Each server ${describeGuard(guard)}. Any other firewall`;
  return [`${title} must let these ports through:`, ...lines].join('\n');
}

/** Formats ports in ascending order, without duplicates. */
export function portsText(ports: readonly Pick<OpenPort, 'protocol' | 'from' | 'to'>[]): string {
  return [...new Set(ports.toSorted((one, other) => one.from - other.from).map(portText))].join(', ');
}
