import { programs } from '../core/model/hosts/image-needs';
import { SCRIPTS_DIRECTORY, ServiceSpec } from '../core/model/hosts/service';
import { ADDRESS_GUARD, sidecarService } from '../core/model/hosts/sidecar';
import { listScripts } from '../core/node/archive';

/**
 * Describes the sidecar that removes the VIP from a host within a second after its proxy was killed.
 * A network that several services share, as on a monitored host or a shared machine, outlives each of them,
 * and would otherwise keep the address.
 */
export function addressGuard({ software, environment }: ServiceSpec): ServiceSpec {
  return sidecarService({
    name: ADDRESS_GUARD,
    software: { ...software, label: 'Address guard' },
    imageNeeds: programs('bash', 'ip'),
    command: [`${SCRIPTS_DIRECTORY}/proxy-address-guard`],
    environment,
    capabilities: ['NET_ADMIN'],
    reservedMemoryMiB: 8,
    scripts: listScripts('proxy'),
    // The shell ignores the options that a roll-out appends.
    ready: ['bash', '-c', 'test -e /run/brokers/started', 'ready'],
  });
}
