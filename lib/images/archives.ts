import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { BUNDLE_VARIABLE } from '../core/model/command-prefix';
import { DockerCommand } from '../rollout/agent/engine/docker-command';
import { Engine } from '../rollout/agent/engine/engine';
import { SerialQueue } from '../rollout/agent/process/serial-queue';
import { createTemporaryFolder } from '../rollout/agent/process/shutdown';
import { BundleStore } from './bundle-store';
import { EngineStore } from './engine-store';
import { TransferredImage, IImageStore, ImageArchive } from './wanted-image';

/** Settings of `ImageArchives`. */
export interface ImageArchivesProps {
  /** The folder of build files, with a subfolder for each kind of image. */
  readonly recipes: string;
  readonly print: (line: string) => void;
  /** @default the engine of this machine's `docker` command */
  readonly engine?: Engine;
}

/** Writes temporary archives of images for machines that reach no registry, from the engine or a bundle. */
export class ImageArchives {
  /** A pull for another architecture would take the name from the image that is being saved. */
  private readonly queue = new SerialQueue();
  private readonly archives = new Map<string, Promise<ImageArchive>>();
  private readonly store: IImageStore;
  private folder: string | undefined;
  private files = 0;

  public constructor({ engine = new DockerCommand(), ...props }: ImageArchivesProps) {
    const bundle = process.env[BUNDLE_VARIABLE];
    this.store = bundle ? new BundleStore(bundle) : new EngineStore(engine, props);
  }

  /**
   * Resolves to one uncompressed archive of `images`. Identical calls share it.
   * @param architecture the machine's CPU architecture as Docker names it, e.g. `arm64`
   * @throws AgentError if an image is not available for that architecture
   */
  public of(images: readonly TransferredImage[], architecture: string): Promise<ImageArchive> {
    const key = [architecture, ...images.map(({ name }) => name).sort()].join(' ');
    const path = this.reservePath();
    return this.archives.getOrInsertComputed(key, () =>
      this.queue.take(async () => ({ path, names: await this.store.save(images, architecture, path) })),
    );
  }

  /** Returns the path for one more temporary archive. */
  public reservePath(): string {
    this.folder ??= createTemporaryFolder('brokers-archives-');
    return join(this.folder, `${this.files++}.tar`);
  }

  /** Removes the files of all archives. */
  public remove(): void {
    if (this.folder !== undefined) rmSync(this.folder, { recursive: true, force: true });
    this.folder = undefined;
    this.archives.clear();
  }
}
