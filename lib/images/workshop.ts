import { copyFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentError, Engine, engineReason } from '../rollout/agent/engine';
import { Turns } from '../rollout/agent/turns';
import { makeDebian } from './debian-base';
import { Mirrors, withVariables } from './mirrors';
import { filesOf, ImageOrder } from './order';

/** Hundreds of MB may come over a slow line. */
const DOWNLOAD_SECONDS = 7200;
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
      const format = ['version', '--format', '{{.Server.Arch}}'];
      const own = (await this.engine.require(format, 'the Docker engine does not answer')).trim();
      const target = { architecture: architecture ?? own, suffix: '' };
      if (target.architecture !== own) target.suffix = `-${target.architecture}`;
      const name = order.name + target.suffix;
      if (await this.has(name, target)) return name;
      const started = Date.now();
      await this.make(order, name, target);
      this.props.print(`${name}: is there after ${Math.round((Date.now() - started) / 1000)} s`);
      return name;
    });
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
    const words = ['pull', '--quiet', `--platform=linux/${target.architecture}`, name];
    const { code, stderr } = await this.engine.run(words, undefined, DOWNLOAD_SECONDS);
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
      for (const file of filesOf(order))
        copyFileSync(join(this.props.recipes, order.kind, file), join(context, file));
      // The build goes through the same proxy as this machine.
      const authorities = process.env['NODE_EXTRA_CA_CERTS'] ?? '';
      if (existsSync(authorities)) copyFileSync(authorities, join(context, 'authorities.crt'));
      // An attestation gives each build another id, and some registries refuse it.
      process.env['BUILDX_NO_DEFAULT_ATTESTATIONS'] = '1';
      const words = [
        ...['build', '--force-rm', `--tag=${name}`],
        ...(target.suffix === '' ? [] : [`--platform=linux/${target.architecture}`]),
        ...Object.entries(values).flatMap(([key, value]) => (value ? [`--build-arg=${key}=${value}`] : [])),
      ];
      const { code, stdout, stderr } = await this.engine.run(
        [...words, context],
        undefined,
        DOWNLOAD_SECONDS,
      );
      if (code !== 0) throw new AgentError(buildFailure(order, name, `${stdout}\n${stderr}`, target));
    } finally {
      rmSync(context, { recursive: true, force: true });
    }
  }

  private async has(image: string, { architecture }: Target): Promise<boolean> {
    const { stdout } = await this.engine.run(['image', 'inspect', '--format', '{{.Architecture}}', image]);
    return stdout.trim() === architecture;
  }
}

/** The processor that an image is for, and the end of its name. */
interface Target {
  readonly architecture: string;
  readonly suffix: string;
}

function buildFailure(
  order: ImageOrder,
  name: string,
  log: string,
  { architecture, suffix }: Target,
): string {
  const last = log.split('\n').filter((line) => line.trim() !== '');
  const sources = `Debian and ${order.programs === undefined ? 'Maven Central' : "Go's module proxy"}`;
  const emulation = suffix === '' ? '' : `, and that the engine can run programs for ${architecture}`;
  return [
    `${name} cannot be built. Check that containers reach ${sources}, or set mirrors${emulation}:`,
    ...last.slice(-8).map((line) => `  ${line.slice(0, 200)}`),
  ].join('\n');
}
