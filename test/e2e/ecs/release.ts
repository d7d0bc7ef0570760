import { must } from '../../../scripts/command';
import { anotherBuild } from '../support/another-build';
import { EcsProd } from './prod';

/**
 * Pushes another build of the RabbitMQ image to the registry as `release`, e.g. `rabbitmq:4.3.8`.
 * @param instructions additional Dockerfile lines
 */
export async function publishRelease(
  { images, registry }: EcsProd,
  release: string,
  instructions = '',
): Promise<void> {
  const name = `cdktf-brokers-test/${release}`;
  await anotherBuild(images.rabbitmq, name, instructions);
  await registry.push(name);
  await must('docker', 'rmi', name);
}
