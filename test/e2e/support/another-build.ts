import { must } from '../../../scripts/command';

/**
 * Makes another build of an image, called `name`: what it holds is the same, its id is not.
 * @param instructions more lines of its Dockerfile
 */
export async function anotherBuild(image: string, name: string, instructions = ''): Promise<void> {
  const dockerfile = `FROM ${image}\nLABEL cdktf-brokers.test-build=${name}\n${instructions}\n`;
  const build = `printf '%s' "$1" | DOCKER_BUILDKIT=0 docker build -q -t "$2" -`;
  await must('sh', '-c', build, 'sh', dockerfile, name);
}
