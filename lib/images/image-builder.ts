import { rmSync } from 'node:fs';
import { AgentError, Engine, engineReason } from '../rollout/agent/engine';
import { SerialQueue } from '../rollout/agent/serial-queue';
import { createTemporaryFolder } from '../rollout/agent/shutdown';
import { engineArchitecture, hasImage, Pulls, TRANSFER_SECONDS } from './architectures';
import { seriesMismatch, writeContext } from './build-context';
import { buildDebianBase } from './debian-base';
import { Mirrors, withVariables } from './mirrors';
import { BuildSpec } from './build-spec';

/** BuildKit ends a failed build with an excerpt of the Dockerfile, which would hide the cause. */
const EXCERPT = /^(?:-+|Dockerfile:\d+|\s*\d+ \|.*)$/;
const DEBIAN = 'http://deb.debian.org/debian';

/** Options of the image builder. */
export interface ImageBuilderProps {
  /** The folder of build files, with a subfolder for each kind of image. */
  readonly recipes: string;
  readonly mirrors: Mirrors;
  readonly print: (line: string) => void;
}

/** Puts the package's images on an engine. Pulls an official image if there is one, and builds otherwise. */
export class ImageBuilder {
  /** Images share bases and layers, which the next build finds on the engine. */
  private readonly turns = new SerialQueue();
  private readonly mirrors: Mirrors;

  public constructor(
    private readonly engine: Engine,
    private readonly props: ImageBuilderProps,
  ) {
    this.mirrors = withVariables(props.mirrors, process.env);
  }

  /**
   * Resolves to the image's name on the engine. Does nothing if the image is already there.
   * @param architecture e.g. `arm64`. It is appended to the name if it differs from the engine's
   * @throws AgentError with the step that failed
   */
  public provide(order: BuildSpec, architecture?: string): Promise<string> {
    return this.turns.take(async () => {
      const target = await this.targetOf(architecture);
      const name = order.name + target.suffix;
      if (await this.has(name, target)) return name;
      const started = Date.now();
      await this.make(order, name, target).finally(() => target.pulls.restore());
      this.props.print(`${name}: ready after ${Math.round((Date.now() - started) / 1000)} s`);
      return name;
    });
  }

  /** Resolves to the name of an image of Debian's release `suite`, for the engine's own architecture. */
  public provideDebian(suite: string): Promise<string> {
    return this.turns.take(async () => this.debian(suite, await this.targetOf()));
  }

  private async targetOf(architecture?: string): Promise<Target> {
    const own = await engineArchitecture(this.engine);
    const wanted = architecture ?? own;
    const pulls = new Pulls(this.engine, wanted, wanted !== own);
    return { architecture: wanted, suffix: wanted === own ? '' : `-${wanted}`, pulls };
  }

  private async make(order: BuildSpec, name: string, target: Target): Promise<void> {
    const { official, base, debian } = order;
    const wanted = official ?? base;
    const pulled = wanted === undefined ? undefined : await this.pull(wanted, target);
    if (pulled !== undefined && official !== undefined) {
      await this.engine.require(['tag', pulled, name], `${pulled} cannot be tagged as ${name}`);
    } else if (pulled !== undefined) await this.build(order, name, pulled, target);
    else if (debian !== undefined) await this.build(order, name, await this.debian(debian, target), target);
    else
      throw new AgentError(
        `${wanted ?? name} is only available from a registry: set a reachable one in mirrors`,
      );
  }

  private async debian(suite: string, target: Target): Promise<string> {
    const name = `cdktf-brokers/debian:${suite}${target.suffix}`;
    if (await this.has(name, target)) return name;
    const pulled = await this.pull(`debian:${suite}-slim`, target);
    if (pulled !== undefined) return pulled;
    const { debian: mirror = DEBIAN } = this.mirrors;
    await buildDebianBase(this.engine, { name, suite, mirror, ...target }, this.props.print);
    return name;
  }

  /** Resolves to the engine's name for a Docker Hub image, or to undefined if no registry provides it. */
  private async pull(image: string, target: Target): Promise<string | undefined> {
    const { registry } = this.mirrors;
    const path = image.includes('/') ? image : `library/${image}`;
    const name = registry === undefined ? image : `${registry}/${path}`;
    for (const each of new Set([image, name])) if (await this.has(each, target)) return each;
    this.props.print(`pulling ${name}`);
    const { code, stderr } = await target.pulls.pull(name);
    if (code === 0) return name;
    this.props.print(`${name} cannot be pulled: ${engineReason(stderr)}`);
    return undefined;
  }

  /**
   * Resolves to the official images by build argument. Stops at the first failure, since failing can be slow.
   */
  private async programs({ programs = {} }: BuildSpec, target: Target): Promise<Record<string, string>> {
    const names: Record<string, string> = {};
    for (const [argument, image] of Object.entries(programs)) {
      const pulled = await this.pull(image, target);
      if (pulled === undefined) break;
      names[argument] = pulled;
    }
    return names;
  }

  private async build(order: BuildSpec, name: string, base: string, target: Target): Promise<void> {
    const programs = await this.programs(order, target);
    this.props.print(`building ${name} on ${base}`);
    const { debian, maven, go } = this.mirrors;
    const values = {
      ...{ BASE: base, DEBIAN_MIRROR: debian },
      ...(order.jars === undefined ? {} : { JARS: order.jars, MAVEN_MIRROR: maven }),
      ...(order.programs === undefined ? {} : { ...programs, GO_MIRROR: go }),
    };
    const context = createTemporaryFolder('brokers-image-');
    try {
      // The build goes through the same proxy as this machine.
      const authorities = process.env['NODE_EXTRA_CA_CERTS'] ?? '';
      writeContext(context, order, { recipes: this.props.recipes, mirrors: this.mirrors, authorities });
      const args = [
        ...['build', '--force-rm', `--tag=${name}`],
        ...(target.suffix === '' ? [] : [`--platform=linux/${target.architecture}`]),
        ...Object.entries(values).flatMap(([key, value]) => (value ? [`--build-arg=${key}=${value}`] : [])),
      ];
      const { code, stdout, stderr } = await this.engine.run([...args, context], undefined, TRANSFER_SECONDS);
      if (code !== 0) throw new AgentError(buildFailure(order, name, `${stdout}\n${stderr}`, target));
    } finally {
      rmSync(context, { recursive: true, force: true });
    }
  }

  private has(image: string, { architecture }: Target): Promise<boolean> {
    return hasImage(this.engine, image, architecture);
  }
}

/** The CPU architecture of an image, and the suffix of its name. */
interface Target {
  readonly architecture: string;
  readonly suffix: string;
  readonly pulls: Pulls;
}

function buildFailure(order: BuildSpec, name: string, log: string, { architecture, suffix }: Target): string {
  const mismatch = seriesMismatch(order, log);
  if (mismatch !== undefined) {
    return (
      `${name} cannot be built: ${mismatch}. Upgrade cdktf-brokers if Debian has moved on, use another mirror ` +
      'if yours is out of date, or name an image of your own in images'
    );
  }
  const last = log.split('\n').filter((line) => line.trim() !== '' && !EXCERPT.test(line));
  const sources = `Debian and ${order.programs === undefined ? 'Maven Central' : "Go's module proxy"}`;
  const emulation = suffix === '' ? '' : `, and that the engine can run programs for ${architecture}`;
  return [
    `${name} cannot be built. Check that containers reach ${sources}, or set mirrors${emulation}:`,
    ...last.slice(-8).map((line) => `  ${line.slice(0, 200)}`),
  ].join('\n');
}
