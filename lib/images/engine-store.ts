import { AgentError, Engine } from '../rollout/agent/engine';
import { CarriedImage, IImageStore } from './wanted-image';
import { ImageWorkshop, WorkshopProps } from './workshop';

const TRANSFER = { limitSeconds: 7200 };

/** Takes images from the deployer's engine, which pulls or builds those that it lacks. */
export class EngineStore implements IImageStore {
  public constructor(
    private readonly engine: Engine,
    private readonly props: Omit<WorkshopProps, 'mirrors'>,
  ) {}

  public async save(
    images: readonly CarriedImage[],
    architecture: string,
    path: string,
  ): Promise<Record<string, string>> {
    const list = images.map(({ name }) => name).join(', ');
    await this.engine.require(['version'], 'the engine does not answer').catch((error: unknown) => {
      throw new AgentError(
        `${list} must come from Docker on this machine: start it, or deploy from what \`cdktf-brokers bundle\` writes on a machine that has it (${(error as Error).message})`,
      );
    });
    const names: Record<string, string> = {};
    for (const image of images) names[image.name] = await this.provide(image, architecture);
    const saved = [...new Set(Object.values(names))];
    // An engine that keeps several processors under one name shows its own.
    // Only such engines know the option.
    const shown = await Promise.all(saved.map((name) => this.architectureOf(name)));
    const other = saved.find((_, index) => shown[index] !== architecture);
    await this.engine.require(
      [
        'save',
        ...(other === undefined ? [] : [`--platform=linux/${architecture}`]),
        `--output=${path}`,
        ...saved,
      ],
      other === undefined
        ? `${list} cannot be saved`
        : `image ${other} cannot be had for ${architecture}; name one for that processor in images`,
      TRANSFER,
    );
    return names;
  }

  private async provide(
    { name, order, pulls, mirrors }: CarriedImage,
    architecture: string,
  ): Promise<string> {
    if (order !== undefined)
      return new ImageWorkshop(this.engine, { ...this.props, mirrors }).provide(order, architecture);
    const found = await this.architectureOf(name);
    if (found !== architecture) {
      if (!pulls) {
        throw new AgentError(
          found === undefined
            ? `image ${name} is not on this machine's Docker engine: build or load it, or name it in Images.fromRegistry`
            : `image ${name} is for ${found}, but a machine needs ${architecture}: build it with --platform linux/${architecture}`,
        );
      }
      this.props.print(`pulling ${name} for ${architecture}`);
      await this.engine.require(
        ['pull', '--quiet', `--platform=linux/${architecture}`, name],
        `image ${name} cannot be pulled for ${architecture}; check its name, and run \`docker login\``,
        TRANSFER,
      );
    }
    // A bare name would save every tag.
    return /:[^/]+$/.test(name) ? name : `${name}:latest`;
  }

  private async architectureOf(name: string): Promise<string | undefined> {
    const { code, stdout } = await this.engine.run([
      'image',
      'inspect',
      '--format',
      '{{.Architecture}}',
      name,
    ]);
    return code === 0 ? stdout.trim() : undefined;
  }
}
