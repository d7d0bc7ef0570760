import { must } from '../../scripts/command';
import { MachineNetwork } from '../../simulator/lib';
import { SecretServices } from '../../test/node/host/secret-services';

/** The address of the metadata service on every instance. */
const METADATA = '100.100.100.200';
/** Names by which machines reach KMS and OOS, with their address. */
export const STORE_HOSTS = Object.fromEntries(
  ['kms', 'oos'].map((store) => [`${store}-vpc.cn-hangzhou.aliyuncs.com`, METADATA]),
);

/**
 * Starts `services` at the address of the cloud's own services, but only on the network of the test machines.
 * The address is removed with that network.
 */
export async function serveSecrets(services: SecretServices, network: MachineNetwork): Promise<void> {
  const id = await must('docker', 'network', 'inspect', '--format={{.Id}}', network.name);
  await must('ip', 'address', 'add', `${METADATA}/32`, 'dev', `br-${id.slice(0, 12)}`);
  await services.start({
    names: Object.keys(STORE_HOSTS)
      .map((name) => `DNS:${name}`)
      .join(','),
    address: METADATA,
    ports: { metadata: 80, api: 443 },
  });
}
