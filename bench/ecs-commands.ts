import { engineImages } from '../scripts/engine-images';
import { MachineNetwork, Registry, startMachineCloud } from '../simulator/lib';
import { Environments } from '../test/e2e/support/environments';
import { BROKERS, prodSettings, PROXIES } from '../test/e2e/support/prod-settings';
import { assertNotInterrupted, BenchError } from './command';
import { MACHINES, PREFIX } from './names';
/** Deploys `prod` on simulated machines, and returns how many commands each gets during `work`. */
export async function countCommands(
  work: (environments: Environments) => Promise<void>,
): Promise<readonly number[]> {
  assertNotInterrupted();
  const images = engineImages();
  const network = await MachineNetwork.create(`${PREFIX}machines`, MACHINES.cidr);
  const cloud = await startMachineCloud(network);
  const environments = new Environments(cloud.provider.environment, {});
  try {
    const registry = await Registry.start(network, {
      address: MACHINES.registry,
      images: [images.rabbitmq, images.proxy],
    });
    environments.write('prod', prodSettings(registry, images, MACHINES.cidr));
    const { code, output } = await environments.deploy('prod');
    if (code !== 0) throw new BenchError(`the environment could not be deployed:\n${output}`);
    const before = cloud.provider.executions.length;
    await work(environments);
    const sent = cloud.provider.executions.slice(before);
    return [...BROKERS, ...PROXIES].map(
      (name) => sent.filter(({ instanceId }) => instanceId === cloud.instances.instance(name).id).length,
    );
  } finally {
    environments.remove();
    await network.remove();
    cloud.stop();
  }
}
