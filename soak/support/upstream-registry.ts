import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, must, run } from '../../scripts/command';
import { load, ROOT } from '../../scripts/load';
import { uploadImage } from '../../simulator/lib';
import { provideBase, removeImages } from '../../test/e2e/support/test-images';

interface CondaForge {
  hasCondaForge(): boolean;
  unpack(name: string, version: string, directory: string): Promise<{ readonly code: number }>;
}

/** A mirror of Docker Hub on loopback, which serves upstream releases of RabbitMQ as the official images. */
export class UpstreamRegistry {
  private address: string | undefined;

  /** @param name the name of its container */
  public constructor(private readonly name: string) {}

  /** Resolves to the value for `mirrors.registry`. */
  public async start(releases: readonly string[]): Promise<string> {
    await (await load<{ provideRegistryImage(): Promise<void> }>('simulator-images')).provideRegistryImage();
    await this.remove();
    const options = ['--detach', `--name=${this.name}`, '--publish=127.0.0.1::5000'];
    await must('docker', 'run', ...options, 'cdktf-brokers-simulator/registry:trixie');
    this.address = await must('docker', 'port', this.name, '5000');
    const url = `http://${this.address}`;
    for (const release of releases) {
      const image = await provideRelease(release);
      await eventually(`the upload of ${image}`, 30, () =>
        uploadImage(image, { url }, 'library/rabbitmq', release).then(() => true),
      );
    }
    return this.address;
  }

  /** Removes the registry, and the tags that the engine has pulled from it. */
  public async remove(): Promise<void> {
    await run('docker', ['rm', '--force', '--volumes', this.name]);
    if (this.address !== undefined) await removeImages(`${this.address}/library/*`);
  }
}

/** Builds an image from conda-forge's package. Without that package, pulls the official image. */
async function provideRelease(release: string): Promise<string> {
  const condaForge = await load<CondaForge>('conda-forge');
  const folder = mkdtempSync(join(tmpdir(), 'upstream-rabbitmq-'));
  const prefix = join(folder, 'prefix');
  try {
    if (
      !condaForge.hasCondaForge() ||
      (await condaForge.unpack('rabbitmq-server', release, prefix)).code !== 0
    )
      return await must('docker', 'pull', '--quiet', `rabbitmq:${release}`);
    const name = `cdktf-brokers-test/upstream-rabbitmq:${release}`;
    await must(
      'docker',
      ...['build', '--force-rm', `--tag=${name}`, `--build-arg=RELEASE=${release}`],
      `--build-arg=BASE=${await provideBase('trixie')}`,
      `--file=${join(ROOT, 'soak/support/upstream-broker-image/Dockerfile')}`,
      join(prefix, 'lib/rabbitmq'),
    );
    return name;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
