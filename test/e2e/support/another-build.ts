import { must } from '../../../scripts/command';

/**
 * Builds a copy of an image as `name`, with the same contents but a different id.
 * @param instructions additional Dockerfile lines
 */
export async function anotherBuild(image: string, name: string, instructions = ''): Promise<void> {
  const dockerfile = `FROM ${image}\nLABEL cdktf-brokers.test-build=${name}\n${instructions}\n`;
  const build = `printf '%s' "$1" | DOCKER_BUILDKIT=0 docker build -q -t "$2" -`;
  await must('sh', '-c', build, 'sh', dockerfile, name);
}
