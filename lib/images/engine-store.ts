import { AgentError } from '../rollout/agent/agent-error';
import { Engine, engineReason } from '../rollout/agent/engine/engine';
import { defaultArchitecture, engineArchitecture, hasImage, ArchitecturePuller } from './architectures';
import { BuildSpec } from './build-spec';
import { ImageBuilder, ImageBuilderProps } from './image-builder';
import { retryPull } from './pull-retries';
import { pullPushed } from './registry';
import { saveImages, withTag } from './saved-images';
import { TransferredImage, IImageStore } from './wanted-image';

/** Takes images from the local Docker engine, which pulls or builds the missing ones. */
export class EngineStore implements IImageStore {
  /** The local names of the package's images, by name and architecture. No failed build is repeated. */
  private readonly built = new Map<string, Promise<string>>();
  /** By their mirrors. A builder remembers that its registry is unreachable. */
  private readonly builders = new Map<string, ImageBuilder>();

  public constructor(
    private readonly engine: Engine,
    private readonly props: Omit<ImageBuilderProps, 'mirrors'>,
  ) {}

  public async save(
    images: readonly TransferredImage[],
    architecture: string,
    path: string,
  ): Promise<Record<string, string>> {
    const list = images.map(({ name }) => name).join(', ');
    const own = await engineArchitecture(this.engine).catch((error: unknown) => {
      throw new AgentError(
        `Docker is needed on this machine to provide ${list}: start it, or deploy from a bundle that ` +
          `\`npx cdktf-brokers bundle\` created on a machine with Docker (${(error as Error).message})`,
      );
    });
    const pulls = new ArchitecturePuller(this.engine, architecture, architecture !== own);
    const names: Record<string, string> = {};
    try {
      const toBuild = images.filter(
        ({ order, pushCommand }) => order !== undefined && pushCommand === undefined,
      );
      // The builds overlap. The loop then finds their results, and throws the first error.
      await Promise.allSettled(toBuild.map((image) => this.provide(image, pulls)));
      for (const image of images) names[image.name] = await this.provide(image, pulls);
      await saveImages(this.engine, [...new Set(Object.values(names))], architecture, path);
    } finally {
      await pulls.restore();
    }
    return names;
  }

  private async provide(image: TransferredImage, pulls: ArchitecturePuller): Promise<string> {
    const { name, order } = image;
    const { architecture } = pulls;
    if (image.pushCommand !== undefined) return pullPushed(this.engine, image, pulls, this.props.print);
    if (order !== undefined) {
      const key = `${name} ${architecture}`;
      return this.built.getOrInsertComputed(key, () => this.build(order, image, architecture));
    }
    if (!(await hasImage(this.engine, name, architecture))) await this.pull(image, pulls);
    return withTag(name);
  }

  private build(order: BuildSpec, { mirrors }: TransferredImage, architecture: string): Promise<string> {
    const key = JSON.stringify(mirrors);
    const builder = this.builders.getOrInsertComputed(
      key,
      () => new ImageBuilder(this.engine, { ...this.props, mirrors }),
    );
    return builder.provide(order, architecture);
  }

  private async pull({ name, pulls: mayPull }: TransferredImage, pulls: ArchitecturePuller): Promise<void> {
    const { architecture } = pulls;
    if (!mayPull) {
      const found = await defaultArchitecture(this.engine, name);
      throw new AgentError(
        found === undefined
          ? `image ${name} is not on this machine's Docker engine: ` +
              'build or load it, or name it in Images.fromRegistry (images in YAML)'
          : `image ${name} is for ${found}, but a machine needs ${architecture}: build it with --platform linux/${architecture}`,
      );
    }
    this.props.print(`pulling ${name} for ${architecture}`);
    const { code, stderr } = await retryPull(name, () => pulls.pull(name), this.props.print);
    if (code === 0) return;
    throw new AgentError(
      `image ${name} cannot be pulled for ${architecture}; check its name and its architectures, and run \`docker login\`: ${engineReason(stderr)}`,
    );
  }
}
