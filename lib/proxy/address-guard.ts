import { programs } from '../core/model/image-needs';
import { SCRIPTS_DIRECTORY, ServiceSpec } from '../core/model/service';
import { nodeScript } from '../core/node/script';

/**
 * Describes the service that takes the floating address off a host whose proxy was killed.
 * The network of a host with several services outlives each of them, and would keep the address.
 */
export function addressGuard({ software, environment }: ServiceSpec): ServiceSpec {
  // The shell ignores the options that a roll-out appends.
  const ready = ['bash', '-c', 'test -e /run/brokers/started', 'ready'];
  return {
    name: 'address-guard',
    software: { ...software, label: 'Address guard' },
    imageNeeds: programs('bash', 'ip'),
    command: [`${SCRIPTS_DIRECTORY}/proxy-address-guard`],
    environment,
    capabilities: ['NET_ADMIN'],
    volumes: [],
    healthCheck: {
      command: ready,
      intervalSeconds: 120,
      timeoutSeconds: 5,
      retries: 3,
      startPeriodSeconds: 30,
    },
    stopTimeoutSeconds: 5,
    reservedMemoryMiB: 8,
    files: [],
    scripts: ['install-files', 'proxy-address-guard'].map(nodeScript),
    secrets: [],
    ports: [],
    operations: { ready },
  };
}
