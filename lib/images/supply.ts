/** The work of the command `images`. */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { ValidationError } from '../core/model/errors';
import { DockerCommand, EngineName } from '../rollout/agent/docker-command';
import { AgentError, Engine } from '../rollout/agent/engine';
import { AgentInput } from '../rollout/agent/input';
import { agentVariablesOf, resourcesIn } from '../rollout/status/stack-resources';
import { parseSynthesisedInput } from '../rollout/status/synthesised-input';
import { defaultArchitecture, TRANSFER_SECONDS } from './architectures';
import { Mirrors } from './mirrors';
import { BuildSpec } from './build-spec';
import { buildSpecFor, RECIPES_FOLDER } from './recipes';
import { TRANSFERRED_FILE, TransferredImage, IMAGES_FILE, WantedImage } from './wanted-image';
import { ImageBuilder } from './image-builder';

type Print = (line: string) => void;

/** An image of this package that a stack runs. */
interface Job {
  /** The name that the stack's hosts use for it. */
  readonly name: string;
  readonly order: BuildSpec;
  /** @default the engine's */
  readonly architecture?: string;
  readonly mirrors: Mirrors;
  readonly engine: Engine;
}

/** The images that the preflight of a Docker platform provides, and their engine. */
interface EngineBuildSpecs extends EngineName {
  readonly orders?: readonly BuildSpec[];
  readonly mirrors?: Mirrors;
}

/**
 * Builds or pulls the images of a synthesised stack, and pushes them if `registry` is set.
 * @throws AgentError if the stack uses none of this package's images, or with the step that failed
 */
export async function supplyImages(
  stack: { readonly name: string; readonly directory: string },
  registry: string | undefined,
  print: Print,
): Promise<void> {
  const jobs = [
    ...ofEngines(stack.directory),
    ...ofMachines(stack.directory, print),
    ...ofServers(stack.directory),
  ];
  if (jobs.length === 0) throw new AgentError(`stack ${stack.name} runs no image that this package builds`);
  if (registry !== undefined) assertOneArchitecture(jobs);
  for (const job of jobs) {
    if (registry === undefined) print(await provide(job, print));
    else await push(job, `${registry}/${posix.basename(job.name)}`, print);
  }
}

/** Lists the images that a deploy of the stack in `directory` transfers to its machines. */
export function transferredImages(directory: string): readonly TransferredImage[] {
  const file = join(directory, TRANSFERRED_FILE);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as readonly TransferredImage[]) : [];
}

function ofServers(directory: string): readonly Job[] {
  return transferredImages(directory).flatMap(({ name, order, mirrors }) =>
    order === undefined ? [] : { name, order, mirrors, engine: new DockerCommand() },
  );
}

function ofEngines(directory: string): readonly Job[] {
  return resourcesIn(directory).flatMap((resource) => {
    const { preflight: request = {} } = parseSynthesisedInput<AgentInput & { preflight: EngineBuildSpecs }>(
      agentVariablesOf(resource),
    );
    const { orders = [], mirrors = {} } = request;
    return orders.map((order) => ({ name: order.name, order, mirrors, engine: new DockerCommand(request) }));
  });
}

function ofMachines(directory: string, print: Print): readonly Job[] {
  const file = join(directory, IMAGES_FILE);
  const wanted = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as readonly WantedImage[]) : [];
  return wanted.flatMap(({ kind, series: version, ...image }) => {
    try {
      return { ...image, order: buildSpecFor(image.name, { kind, version }), engine: new DockerCommand() };
    } catch (error) {
      if (!(error instanceof ValidationError)) throw error;
      print(`${image.name}: skipped, because this package builds no image for ${kind} ${version}`);
      return [];
    }
  });
}

function assertOneArchitecture(jobs: readonly Job[]): void {
  const twice = jobs.find((one) =>
    jobs.some(({ name, architecture }) => name === one.name && architecture !== one.architecture),
  );
  if (twice === undefined) return;
  throw new AgentError(
    `image ${twice.name} is needed for two CPU architectures, but a push has only one: ` +
      'set registry instead of images',
  );
}

function provide({ engine, order, architecture, mirrors }: Job, print: Print): Promise<string> {
  return new ImageBuilder(engine, { recipes: RECIPES_FOLDER, mirrors, print }).provide(order, architecture);
}

async function push(job: Job, target: string, print: Print): Promise<void> {
  const kept = await reasonToKeep(job, target);
  if (kept !== undefined) {
    print(`${target}: not pushed, because ${kept}`);
    return;
  }
  const built = await provide(job, print);
  await job.engine.require(['tag', built, target], `${built} cannot be tagged as ${target}`);
  print(`${target}: pushing ${built}`);
  // The containerd image store would push the engine's own architecture, if the image has that too.
  const shown = await defaultArchitecture(job.engine, built);
  const { architecture = shown } = job;
  await job.engine.require(
    ['push', '--quiet', ...(shown === architecture ? [] : [`--platform=linux/${architecture}`]), target],
    `${target} cannot be pushed; check that its namespace exists, and run \`docker login\``,
    { limitSeconds: TRANSFER_SECONDS },
  );
  print(`${target}: pushed${job.name === target ? '' : `; the stack runs it as ${job.name}`}`);
}

/** Protects an image that a user has named, which may be their own work. */
async function reasonToKeep(
  { name, order, architecture, engine }: Job,
  target: string,
): Promise<string | undefined> {
  if (architecture === undefined || name.includes(posix.basename(order.name))) return undefined;
  if (name.includes('@')) return 'its name pins a digest';
  const args = ['pull', '--quiet', `--platform=linux/${architecture}`, target];
  const { code } = await engine.run(args, undefined, TRANSFER_SECONDS);
  return code === 0 ? 'the registry already has it' : undefined;
}
