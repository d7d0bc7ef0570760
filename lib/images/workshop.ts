import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentError, Engine, engineReason } from '../rollout/agent/engine';
import { Turns } from '../rollout/agent/turns';
import { engineArchitecture, hasImage, Pulls, TRANSFER_SECONDS } from './architectures';
import { seriesMismatch, writeContext } from './build-context';
import { makeDebian } from './debian-base';
import { Mirrors, withVariables } from './mirrors';
import { ImageOrder } from './order';

/** BuildKit ends a failed build with an excerpt of the Dockerfile, which would hide the cause. */
const EXCERPT = /^(?:-+|Dockerfile:\d+|\s*\d+ \|.*)$/;
const DEBIAN = 'http://deb.debian.org/debian';

/** Settings of an `ImageWorkshop`. */
export interface WorkshopProps {
  /** Has a folder for each kind of software. */
  readonly recipes: string;
  readonly mirrors: Mirrors;
  readonly print: (line: string) => void;
}

/** Puts the package's images on an engine: pulled where the makers have one, built otherwise. */
export class ImageWorkshop {
  /** Images share bases and layers, which the next build finds on the engine. */
  private readonly turns = new Turns();
  private readonly mirrors: Mirrors;

  public constructor(
    private readonly engine: Engine,
    private readonly props: WorkshopProps,
  ) {
    this.mirrors = withVariables(props.mirrors, process.env);
  }

  /**
   * Resolves to the name under which the engine has the image. Does nothing if it is there.
   * @param architecture e.g. `arm64`. It ends the name if the engine has another
   * @throws AgentError with the step that failed
   */
  public provide(order: ImageOrder, architecture?: string): Promise<string> {
    return this.turns.take(async () => {
      const target = await this.targetOf(architecture);
      const name = order.name + target.suffix;
      if (await this.has(name, target)) return name;
      const started = Date.now();
      await this.make(order, name, target).finally(() => target.pulls.restore());
      this.props.print(`${name}: is there after ${Math.round((Date.now() - started) / 1000)} s`);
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

  private async make(order: ImageOrder, name: string, target: Target): Promise<void> {
    const { official, base, debian } = order;
    const wanted = official ?? base;
    const pulled = wanted === undefined ? undefined : await this.pull(wanted, target);
    if (pulled !== undefined && official !== undefined) {
      await this.engine.require(['tag', pulled, name], `${pulled} cannot be named ${name}`);
    } else if (pulled !== undefined) await this.build(order, name, pulled, target);
    else if (debian !== undefined) await this.build(order, name, await this.debian(debian, target), target);
    else throw new AgentError(`only a registry has ${wanted ?? name}: name one that answers in mirrors`);
  }

  private async debian(suite: string, target: Target): Promise<string> {
    const name = `cdktf-brokers/debian:${suite}${target.suffix}`;
    if (await this.has(name, target)) return name;
    const pulled = await this.pull(`debian:${suite}-slim`, target);
    if (pulled !== undefined) return pulled;
    const { debian: mirror = DEBIAN } = this.mirrors;
    await makeDebian(this.engine, { name, suite, mirror, ...target }, this.props.print);
    return name;
  }

  /** Resolves to the engine's name for an image of Docker Hub, or to nothing where no registry gives it. */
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

  /** Resolves to the makers' images by build argument. Stops at the first that fails, which may take long. */
  private async programs({ programs = {} }: ImageOrder, target: Target): Promise<Record<string, string>> {
    const names: Record<string, string> = {};
    for (const [argument, image] of Object.entries(programs)) {
      const pulled = await this.pull(image, target);
      if (pulled === undefined) break;
      names[argument] = pulled;
    }
    return names;
  }

  private async build(order: ImageOrder, name: string, base: string, target: Target): Promise<void> {
    const programs = await this.programs(order, target);
    this.props.print(`building ${name} on ${base}`);
    const { debian, maven, go } = this.mirrors;
    const values = {
      ...{ BASE: base, DEBIAN_MIRROR: debian },
      ...(order.jars === undefined ? {} : { JARS: order.jars, MAVEN_MIRROR: maven }),
      ...(order.programs === undefined ? {} : { ...programs, GO_MIRROR: go }),
    };
    const context = mkdtempSync(join(tmpdir(), 'brokers-image-'));
    try {
      // The build goes through the same proxy as this machine.
      const authorities = process.env['NODE_EXTRA_CA_CERTS'] ?? '';
      writeContext(context, order, { recipes: this.props.recipes, mirrors: this.mirrors, authorities });
      const words = [
        ...['build', '--force-rm', `--tag=${name}`],
        ...(target.suffix === '' ? [] : [`--platform=linux/${target.architecture}`]),
        ...Object.entries(values).flatMap(([key, value]) => (value ? [`--build-arg=${key}=${value}`] : [])),
      ];
      const { code, stdout, stderr } = await this.engine.run(
        [...words, context],
        undefined,
        TRANSFER_SECONDS,
      );
      if (code !== 0) throw new AgentError(buildFailure(order, name, `${stdout}\n${stderr}`, target));
    } finally {
      rmSync(context, { recursive: true, force: true });
    }
  }

  private has(image: string, { architecture }: Target): Promise<boolean> {
    return hasImage(this.engine, image, architecture);
  }
}

/** The processor that an image is for, and the end of its name. */
interface Target {
  readonly architecture: string;
  readonly suffix: string;
  readonly pulls: Pulls;
}

function buildFailure(
  order: ImageOrder,
  name: string,
  log: string,
  { architecture, suffix }: Target,
): string {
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
