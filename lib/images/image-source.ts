/**
 * Decides whether a deploy uses an official image or the package's Debian build.
 *
 * Without `imageSource`, machines get the official image. On Docker the source is then not part of an image's
 * name, because synth cannot know whether a registry answers. The deploy reads it from the containers.
 */
import { ImageSource } from '../core/model/hosts/image-source';
import { AgentError } from '../rollout/agent/agent-error';
import { Engine } from '../rollout/agent/engine/engine';
import { inspectSource } from '../rollout/agent/engine/source-inspection';
import { BuildSpec } from './build-spec';
import { ImageOptions } from './image-options';

/** How messages name each source. */
export const SOURCE_NAMES: Readonly<Record<ImageSource, string>> = {
  official: 'the official image',
  debian: "Debian's build",
};

/** Adds the default source of machines. */
export function withOfficialDefault<Options extends ImageOptions>(options: Options): Options {
  return { ...options, imageSource: options.imageSource ?? 'official' };
}

/** Whether only the default of machines has chosen the official image over Debian's build. */
export function isOfficialByDefault({ hasDebianBuild }: BuildSpec, { imageSource }: ImageOptions): boolean {
  return hasDebianBuild === true && imageSource === undefined;
}

/**
 * @param running the sources on the hosts of an image that `isOfficialByDefault`
 * @throws AgentError with the line to add, if the default would switch their source
 */
export function assertNoDebianBuild(kind: string, running: readonly ImageSource[]): void {
  if (!running.includes('debian')) return;
  throw new AgentError(
    `the hosts run Debian's build of ${kind}, but the default is the official image. To keep their source, add ` +
      "the line imageSource: 'debian' to the platform, or to the top level in YAML. To switch, which can change " +
      "the patch release and the Erlang series, add imageSource: 'official'",
  );
}

/** Whether the source of an image is left to the deploy. */
export function hasTwoSources({ official, base, debian }: BuildSpec): boolean {
  return (official ?? base) !== undefined && debian !== undefined;
}

/** Lists the sources of the images that `containers` were created from. Missing containers are skipped. */
export async function listContainerSources(
  engine: Engine,
  containers: readonly string[],
): Promise<readonly ImageSource[]> {
  if (containers.length === 0) return [];
  const { stdout } = await engine.run(['container', 'inspect', '--format', '{{.Image}}', ...containers]);
  const images = [...new Set(stdout.split('\n').filter(Boolean))];
  const sources = await Promise.all(images.map((image) => inspectSource(engine, image)));
  return sources.filter((source) => source !== undefined);
}

/**
 * Returns the source that a new image must have, or undefined if no host runs either.
 * @throws AgentError if hosts run both, since some would have to switch
 */
export function findSourceToKeep(kind: string, running: readonly ImageSource[]): ImageSource | undefined {
  if (new Set(running).size <= 1) return running[0];
  throw new AgentError(
    `some hosts run the official image of ${kind}, and others Debian's build: ` +
      "set the platform's imageSource to 'official' or 'debian'",
  );
}
