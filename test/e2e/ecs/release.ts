import { must } from '../../../scripts/command';
import { anotherBuild } from '../support/another-build';
import { EcsProd } from './prod';

/**
 * Puts another build of the RabbitMQ image into the registry as `release`, e.g. `rabbitmq:4.3.8`.
 * @param instructions more lines of its Dockerfile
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
