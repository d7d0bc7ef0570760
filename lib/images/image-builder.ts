import { rmSync } from 'node:fs';
import { ImageSource } from '../core/model/hosts/image-source';
import { AgentError } from '../rollout/agent/agent-error';
import { Engine } from '../rollout/agent/engine/engine';
import { inspectSource } from '../rollout/agent/engine/source-inspection';
import { SerialQueue } from '../rollout/agent/process/serial-queue';
import { createTemporaryFolder } from '../rollout/agent/process/shutdown';
import { engineArchitecture, hasImage, ArchitecturePuller, TRANSFER_SECONDS } from './architectures';
import { seriesMismatch, writeContext } from './build-context';
import { BuildSpec } from './build-spec';
import { buildDebianBase } from './debian-base';
import { HubPuller, PullResult } from './hub-puller';
import { findSourceToKeep, hasTwoSources, SOURCE_NAMES } from './image-source';
import { replaceTag } from './image-tag';
import { Mirrors, withVariables } from './mirrors';
import { PullFailure } from './pull-failure';

/** BuildKit ends a failed build with an excerpt of the Dockerfile, which would hide the cause. */
const EXCERPT = /^(?:-+|Dockerfile:\d+|\s*\d+ \|.*)$/;
const DEBIAN = 'http://deb.debian.org/debian';
/** The failures for which Debian's build is an alternative. All others have a fix of their own. */
const NOT_PROVIDED: readonly PullFailure[] = ['unreachable', 'not-mirrored', 'missing'];

/** Options of the image builder. */
export interface ImageBuilderProps {
  /** The folder of build files, with a subfolder for each kind of image. */
  readonly recipes: string;
  readonly mirrors: Mirrors;
  readonly print: (line: string) => void;
}

/**
 * Puts the package's images on an engine. Pulls an official image if there is one, and builds otherwise.
 * Call it for several images at once, and their builds overlap.
 */
export class ImageBuilder {
  /** For everything before a build. Images share their bases, which the next one finds on the engine. */
  private readonly preparationQueue = new SerialQueue();
  /** The builds, by `nameBuildQueue`. */
  private readonly builds = new Map<string, SerialQueue>();
  private readonly mirrors: Mirrors;
  private readonly hub: HubPuller;

  public constructor(
    private readonly engine: Engine,
    private readonly props: ImageBuilderProps,
  ) {
    this.mirrors = withVariables(props.mirrors, process.env);
    this.hub = new HubPuller(engine, { ...props, registry: this.mirrors.registry });
  }

  /**
   * Provides an image, and resolves to its name on this engine. One with two sources has a name for each.
   * @param architecture e.g. `arm64`. It is appended to the name if it differs from the engine's
   * @throws AgentError with the step that failed
   */
  public async provide(order: BuildSpec, architecture?: string): Promise<string> {
    const { name, built } = await this.preparationQueue.take(async () => {
      const target = await this.targetOf(architecture);
      if (target.suffix === '') return this.obtain(order, target, []);
      // A pull for another architecture takes over the name of a base, so no other build may run.
      for (const queue of this.builds.values()) await queue.take(() => Promise.resolve());
      try {
        const image = await this.obtain(order, target, []);
        await image.built;
        return image;
      } finally {
        await target.pulls.restore();
      }
    });
    await built;
    return name;
  }

  /**
   * Provides an image for this engine's own containers, as `order.name`. Never replaces an existing one,
   * since other stacks may run it.
   * @throws AgentError with the step that failed, or if the existing image has another source than `running`
   */
  public async install(order: BuildSpec, running: readonly ImageSource[] = []): Promise<string> {
    const { built } = await this.preparationQueue.take(async (): Promise<ObtainedImage> => {
      const target = await this.targetOf();
      if (await this.has(order.name, target)) {
        await this.checkInstalled(order, running);
        return { name: order.name };
      }
      const image = await this.obtain(order, target, running, order.name);
      await this.tag(image.name, order.name);
      return image;
    });
    await built;
    return order.name;
  }

  /** Resolves to the name of an image of Debian's release `suite`, for the engine's own architecture. */
  public provideDebian(suite: string): Promise<string> {
    return this.preparationQueue.take(async () => this.debian(suite, await this.targetOf()));
  }

  private async targetOf(architecture?: string): Promise<Target> {
    const own = await engineArchitecture(this.engine);
    const wanted = architecture ?? own;
    const pulls = new ArchitecturePuller(this.engine, wanted, wanted !== own);
    return { architecture: wanted, suffix: wanted === own ? '' : `-${wanted}`, pulls };
  }

  private async checkInstalled(order: BuildSpec, running: readonly ImageSource[]): Promise<void> {
    const source = hasTwoSources(order) ? await inspectSource(this.engine, order.name) : undefined;
    const kept = source && findSourceToKeep(order.kind, running);
    if (source === undefined || source === kept) return;
    if (kept !== undefined) {
      throw new AgentError(
        `the hosts run ${SOURCE_NAMES[kept]} of ${order.kind}, but ${order.name} on this engine is ${SOURCE_NAMES[source]}: ` +
          `set the platform's imageSource to '${kept}' to keep their source, or to '${source}' to switch`,
      );
    }
    this.props.print(describeSource(order, source, 'the Docker engine already has it'));
  }

  /** @param name the name for a new image with two sources */
  private async obtain(
    order: BuildSpec,
    target: Target,
    running: readonly ImageSource[],
    name?: string,
  ): Promise<ObtainedImage> {
    const only = order.name + target.suffix;
    if (!hasTwoSources(order)) {
      if (await this.has(only, target)) return { name: only };
      const pulled = await this.pullOfficial(order, target);
      if (pulled?.failure !== undefined) {
        const hasAlternative = order.hasDebianBuild === true && NOT_PROVIDED.includes(pulled.failure);
        throw new AgentError(hasAlternative ? adviseDebian(pulled.message, 'use') : pulled.message);
      }
      return this.make(order, only, pulled?.name, target);
    }
    const kept = findSourceToKeep(order.kind, running);
    const use = async (source: ImageSource, cause: string, pulled?: string): Promise<ObtainedImage> => {
      this.props.print(describeSource(order, source, cause));
      const found = await this.find(order, source, target);
      if (found !== undefined) return { name: found };
      return this.make(order, name ?? `${only}-${source}`, pulled, target);
    };
    if (kept === 'debian') return use(kept, 'the hosts already run it');
    if ((await this.find(order, 'official', target)) !== undefined) return use('official', '');
    const isOffline = this.hub.isOffline || (await this.find(order, 'debian', target)) !== undefined;
    const pulled = await this.pullOfficial(order, target, kept === undefined && isOffline);
    if (pulled?.failure === undefined) return use('official', '', pulled?.name);
    if (kept === undefined && pulled.failure === 'unreachable')
      return use('debian', 'no registry is reachable');
    if (!NOT_PROVIDED.includes(pulled.failure)) throw new AgentError(pulled.message);
    throw new AgentError(
      adviseDebian(pulled.message, kept === undefined ? 'use' : 'switch the running hosts to'),
    );
  }

  private async find(order: BuildSpec, source: ImageSource, target: Target): Promise<string | undefined> {
    const name = order.name + target.suffix;
    if (await this.has(`${name}-${source}`, target)) return `${name}-${source}`;
    const isInstalled = (await this.has(name, target)) && (await inspectSource(this.engine, name)) === source;
    return isInstalled ? name : undefined;
  }

  /** @param pulled the official image. Without it, the image is built on Debian */
  private async make(
    order: BuildSpec,
    name: string,
    pulled: string | undefined,
    target: Target,
  ): Promise<ObtainedImage> {
    const started = Date.now();
    const report = (): void => {
      this.props.print(`${name}: ready after ${Math.round((Date.now() - started) / 1000)} s`);
    };
    if (pulled !== undefined && order.updates !== undefined) await this.reportAge(pulled);
    if (pulled !== undefined && order.official !== undefined) {
      await this.tag(pulled, name);
      report();
      return { name };
    }
    const base = pulled ?? (await this.debian(order.debian ?? '', target));
    const programs = await this.programs(order, target);
    const queue = this.builds.getOrInsertComputed(nameBuildQueue(order), () => new SerialQueue());
    const built = queue.take(async () => {
      // The build before it may have been for the same image.
      if (await this.has(name, target)) return;
      await this.build(order, name, { base, programs }, target);
      report();
    });
    return { name, built };
  }

  private async tag(image: string, name: string): Promise<void> {
    if (image !== name)
      await this.engine.require(['tag', image, name], `${image} cannot be tagged as ${name}`);
  }

  /** A pull cannot update a tag that is no longer rebuilt. */
  private async reportAge(image: string): Promise<void> {
    const { stdout } = await this.engine.run(['image', 'inspect', '--format', '{{.Created}}', image]);
    this.props.print(
      `${image} was built on ${stdout.slice(0, 10)}. A fix of a later date needs a newer release or series.`,
    );
  }

  /** An old base will do, since every build upgrades its packages. */
  private async debian(suite: string, target: Target): Promise<string> {
    const name = `cdktf-brokers/debian:${suite}${target.suffix}`;
    if (await this.has(name, target)) return name;
    const pulled = await this.pullUnlessUnavailable(`debian:${suite}-slim`, target, ['missing']);
    if (pulled !== undefined) return pulled;
    const { debian: mirror = DEBIAN } = this.mirrors;
    await buildDebianBase(this.engine, { name, suite, mirror, ...target }, this.props.print);
    return name;
  }

  /**
   * Resolves to undefined for a recipe without an official image. Only the newest release of a series gets
   * fixes, so an update pulls the tag of the series, unless the user has selected a release.
   */
  private async pullOfficial(
    order: BuildSpec,
    target: Target,
    mayBeOffline = false,
  ): Promise<PullResult | undefined> {
    const pinned = order.official ?? order.base;
    if (pinned === undefined) return undefined;
    const options = { mayBeOffline, refreshes: order.updates !== undefined };
    const image = options.refreshes ? replaceTag(pinned, order.version) : pinned;
    const pulled = await this.hub.pull(image, target.pulls, options);
    // A company's mirror may have only exact releases.
    return image !== pinned && pulled.failure === 'missing'
      ? this.hub.pull(pinned, target.pulls, options)
      : pulled;
  }

  /**
   * Pulls an image whose content can also be built here, in the same release. Resolves to undefined if the
   * registry is unreachable, or is a mirror without that image.
   * @param absent the failures that mean the latter
   * @throws AgentError for any other failure
   */
  private async pullUnlessUnavailable(
    image: string,
    target: Target,
    absent: readonly PullFailure[],
  ): Promise<string | undefined> {
    const { name, failure, message } = await this.hub.pull(image, target.pulls);
    if (failure === undefined || failure === 'unreachable' || failure === 'not-mirrored') return name;
    if (this.mirrors.registry !== undefined && absent.includes(failure)) return undefined;
    throw new AgentError(message);
  }

  /**
   * Resolves to the official images by build argument. Stops at the first failure, since failing can be slow.
   */
  private async programs({ programs = {} }: BuildSpec, target: Target): Promise<Record<string, string>> {
    const names: Record<string, string> = {};
    for (const [argument, image] of Object.entries(programs)) {
      const name = await this.pullUnlessUnavailable(image, target, ['missing', 'missing-or-private']);
      if (name === undefined) break;
      names[argument] = name;
    }
    return names;
  }

  private async build(
    order: BuildSpec,
    name: string,
    { base, programs }: BaseImages,
    target: Target,
  ): Promise<void> {
    const compiles = Object.keys(order.programs ?? {}).some((argument) => !(argument in programs));
    this.props.print(
      `building ${name} on ${base}${compiles ? '. Compiling its programs takes minutes.' : ''}`,
    );
    const { debian, maven, go } = this.mirrors;
    const values = {
      ...{ BASE: base, DEBIAN_MIRROR: debian, UPDATES: order.updates },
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
  readonly pulls: ArchitecturePuller;
}

/** An image's name on the engine. */
interface ObtainedImage {
  readonly name: string;
  /** Settles when its build ends. @default the engine has the image */
  readonly built?: Promise<void>;
}

/** The images that a build starts from. */
interface BaseImages {
  readonly base: string;
  /** By build argument. */
  readonly programs: Readonly<Record<string, string>>;
}

function adviseDebian(failure: string, verb: string): string {
  return `${failure}. To ${verb} Debian's build instead, set the platform's imageSource to 'debian'`;
}

/** Says which source an image has. @param cause why Debian's build is used */
function describeSource(order: BuildSpec, source: ImageSource, cause: string): string {
  const { kind, version, expected, debian } = order;
  if (source === 'official') return `${kind} ${version}: using the official image`;
  const release =
    version === expected ? '' : ` It has Debian's release of ${expected}, which may not be ${version}.`;
  return (
    `${kind} ${version}: using Debian's build (${debian}), because ${cause}.${release} For the official image, set the ` +
    "platform's imageSource to 'official'. See docs/images.md#official-images-and-debians-builds."
  );
}

/** Java images share the layer with the JRE, and each compilation of Go programs uses all cores. */
function nameBuildQueue({ kind, jars, programs }: BuildSpec): string {
  if (jars !== undefined) return 'java';
  return programs === undefined ? kind : 'go';
}

function buildFailure(order: BuildSpec, name: string, log: string, { architecture, suffix }: Target): string {
  const mismatch = seriesMismatch(order, log);
  if (mismatch !== undefined) {
    const official = hasTwoSources(order) ? "set imageSource to 'official', " : '';
    return (
      `${name} cannot be built: ${mismatch}. Upgrade cdktf-brokers if Debian has moved on, use another mirror ` +
      `if yours is out of date, ${official}or name an image of your own in images`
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
