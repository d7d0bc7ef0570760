/** Checks at synth whether hosts fit on one machine. */
import { HostSpec } from '../../core/model/hosts/host';
import { memoryOf } from '../../core/model/hosts/services';
import { displayNameOf } from '../../core/model/network/ports';
import { overlap, portText } from '../agent/pool/request';
import { listeningPorts } from './pooled-host';

/** The ports from which each group gets `size` for its exporters and backups. No product has one of them. */
export const SIDECAR_PORTS = { first: 21_000, blocks: 1000, size: 4 } as const;

/** Lists an error for each two hosts that want the same ports. */
export function portProblems(address: string, hosts: readonly HostSpec[]): readonly string[] {
  const { first, blocks, size } = SIDECAR_PORTS;
  return hosts.flatMap((one, index) =>
    hosts.slice(index + 1).flatMap((other) => {
      const taken = one.services.flatMap(listeningPorts);
      const both = other.services
        .flatMap(listeningPorts)
        .filter((port) => taken.some((each) => overlap(each, port)));
      if (both.length === 0) return [];
      const ports = new Map(both.map((port) => [port.from, `${portText(port)} (${displayNameOf(port)})`]));
      const fix = both.every(({ from }) => from >= first && from < first + blocks * size)
        ? 'set sidecarPorts for the newer group'
        : 'move one of the groups to other machines with addresses, ' +
          'or change its ports if it has an option for that (most need TypeScript)';
      return `hosts of one machine must listen on different ports, got ${[...ports.values()].join(', ')} for both ${one.name} and ${other.name} on ${address}: ${fix}`;
    }),
  );
}

/** Lists an error when the hosts get more memory than their machine is known to have. */
export function memoryProblems(
  address: string,
  hosts: readonly HostSpec[],
  hasMiB = Infinity,
): readonly string[] {
  const given = memoryOf(hosts.flatMap(({ services }) => services));
  if (given <= hasMiB) return [];
  const shares = hosts.map(({ name, services }) => `${name} ${memoryOf(services)}`).join(', ');
  return [
    `hosts must fit the ${hasMiB} MiB of ${address}, got ${given} (${shares}): lower memoryMiB, or choose other machines with addresses`,
  ];
}
