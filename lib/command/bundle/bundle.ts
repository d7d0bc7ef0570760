import { Command, InvalidArgumentError } from 'commander';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { createGzip } from 'node:zlib';
import { LAUNCHER } from '../../core/model/command-prefix';
import { readJsonFile } from '../../core/model/text/json-file';
import { formatBytes } from '../../core/model/text/sizes';
import { nodeScript } from '../../core/node/script';
import { findDeployFolder } from '../../core/terraform/cli/stack-state';
import { storeEntries } from '../../images/bundle-store';
import { EngineStore } from '../../images/engine-store';
import { RECIPES_FOLDER } from '../../images/recipes';
import { transferredImages } from '../../images/supply';
import { fileEntry, TarEntry, writeTar } from '../../images/tar-file';
import { DockerCommand } from '../../rollout/agent/engine/docker-command';
import { Project, Stack } from '../project/project';
import { command, UsageError } from '../usage';
import { ProjectFiles } from './bundle-files';
import { listLicenseEntries } from './bundle-licenses';
import { assertNoDownloads, packProviders } from './bundle-providers';
import { executables, launcherOf, listPackedLibraries } from './bundle-tools';
import { LISTS_FOLDER, OWN_FOLDER, placeInBundle } from './bundle-update';

const MORE = `Packs this folder with its node_modules, the stack's images, and this computer's Node.js and
Terraform. The machine that unpacks it needs Linux on the same CPU architecture, and the
OpenSSH client:

  tar -xzf STACK-bundle.tar.gz && cd STACK-bundle
  ./${LAUNCHER} cdktf deploy

These are left out and listed: states, plans, private keys, files that secrets are read from,
.env, tfvars, .ssh, .npmrc, .git, cdktf.out, archives, files over 64 MiB, and links that lead
out of the project. Copy those that the stack needs yourself. Archives and large files in
node_modules are packed. States and plans are recognised by name or content, and private keys
by PEM content or an extension such as .key, .p12 or .jks. A password in any other file is
packed. The command does not contact your servers.

The project's files appear when ./${LAUNCHER} first runs. You can edit them there, but another
image needs a new bundle. To update, unpack a newer bundle over the old folder. That replaces
node_modules, and keeps the state and the files that were edited there. A file that changed on
both sides gets FILE.from-bundle beside it: merge that into yours, and delete it. Until then,
only status, alerts, logs, connect and support run.

All packages must be inside the project, and app in cdktf.json may use node and npx, but not
npm. hashicorp/external and hashicorp/tls are packed too. A stack with a remote module or any other
provider cannot be bundled, so use SshPlatform (machines in YAML).
./${LAUNCHER} installs providers only from the bundle.`;
const ARCHITECTURES = ['amd64', 'arm64'];
const DRAFT_PREFIX = '.unfinished-bundle-';
/** Higher levels take several times as long, and save little. */
const GZIP = { level: 2, chunkSize: 1024 * 1024 };

interface Options {
  readonly architecture?: readonly string[];
  readonly output?: string;
}

export function bundleCommand(): Command {
  return command('bundle', 'Create an archive for deploying without internet access or Docker', MORE)
    .argument('[STACK]', 'optional if the app has only one stack')
    .option(
      '--architecture <LIST>',
      "the servers' CPU: amd64, arm64 or amd64,arm64 (default: this computer's)",
      architecturesIn,
    )
    .option('--output <FILE>', 'the archive to write (default: STACK-bundle.tar.gz)')
    .action(bundle);
}

async function bundle(name: string | undefined, options: Options): Promise<void> {
  const stack = Project.synthesise().stack(name);
  const folder = `${stack.name}-bundle`;
  const { architecture = [process.arch.replace('x64', 'amd64')], output = `${folder}.tar.gz` } = options;
  assertOutput(output);
  assertNoDownloads(stack);
  const programs = executables();
  const files = filesOf(stack);
  const work = workFolder(dirname(output));
  const stacks = relative('.', dirname(findDeployFolder(stack.directory)));
  const entries = async function* (): AsyncGenerator<TarEntry> {
    yield* packProviders(stack, programs.terraform, work);
    for (const each of architecture) yield* imageEntries(stack, each, work);
    console.log(`Packing ${files.taken.length} files, Node.js and Terraform ...`);
    for (const { path, link } of files.taken) {
      const place = placeInBundle(path);
      yield link === undefined ? fileEntry(place, path) : { name: place, type: 'symlink', linkname: link };
    }
    yield fileEntry(`${OWN_FOLDER}/update.cjs`, join(__dirname, 'bundle-update.js'));
    for (const [program, path] of Object.entries(programs))
      yield fileEntry(`${OWN_FOLDER}/bin/${program}`, path);
    for (const path of listPackedLibraries()) yield fileEntry(`${OWN_FOLDER}/lib/${basename(path)}`, path);
    yield* listLicenseEntries(programs);
    yield { name: `${OWN_FOLDER}/bin/npx`, content: nodeScript('bundle-npx').text, mode: 0o755 };
  };
  await writeTar(join(work, 'bundle'), withLauncher(folder, stacks, entries()), createGzip(GZIP));
  // The archive gets its final name only when it is complete.
  renameSync(join(work, 'bundle'), output);
  for (const [reason, paths] of files.leftOut) console.log(`Left out ${reason}: ${paths.join(', ')}`);
  if (files.leftOut.has('states'))
    console.log('If the stack is deployed already, move its state into the unpacked folder.');
  const stackArgument = name === undefined ? '' : ` ${name}`;
  console.log(`Wrote ${output}, ${formatBytes(statSync(output).size)}. Next, on the other machine:

  tar -xzf ${basename(output)} && cd ${folder}
  ./${LAUNCHER} cdktf-brokers check${stackArgument}
  ./${LAUNCHER} cdktf deploy${stackArgument}`);
}

export function architecturesIn(text: string): readonly string[] {
  const names = [...new Set(text.split(','))];
  if (names.every((name) => ARCHITECTURES.includes(name))) return names;
  throw new InvalidArgumentError('Expected amd64, arm64 or amd64,arm64.');
}

function assertOutput(output: string): void {
  const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();
  if (!/\.(tar\.gz|tgz)$/.test(output) || isFolder(output))
    throw new UsageError(`--output must be a file that ends with .tar.gz or .tgz, got ${output}`);
  if (!isFolder(dirname(output)))
    throw new UsageError(
      `--output must be in an existing folder, got ${output}. Create ${dirname(output)} first.`,
    );
}

/** @throws Error for a project that would not run from its own folder alone */
function filesOf({ directory }: Stack): ProjectFiles {
  const { app, output = 'cdktf.out' } = readJsonFile('cdktf.json') as {
    readonly app: string;
    readonly output?: string;
  };
  const [manager] = /(?<=(?:^|[;&|(])\s*)(?:npm|pnpm|yarn|bunx?)(?= )/.exec(app) ?? [];
  if (manager !== undefined)
    throw new Error(
      `app in cdktf.json must run without ${manager}, got "${app}". Start it with node or npx.`,
    );
  if ('pnp' in process.versions)
    throw new Error(
      "A bundle needs a node_modules folder, but this project uses Yarn's Plug'n'Play. Run: yarn config set nodeLinker node-modules && yarn install",
    );
  const taken = [LAUNCHER, OWN_FOLDER].find((name) => existsSync(name));
  if (taken !== undefined)
    throw new Error(
      `This folder already contains ${taken}, a name that the bundle needs. Rename it, or run this in the original project.`,
    );
  for (const [program, name] of Object.entries({ cdktf: 'cdktf-cli', 'cdktf-brokers': 'cdktf-brokers' })) {
    if (!existsSync(join('node_modules/.bin', program)))
      throw new Error(
        `${name} is missing from this folder's node_modules. Install it here, beside cdktf.json.`,
      );
  }
  const stacks = readdirSync(dirname(directory)).map((each) =>
    readFileSync(join(directory, '..', each, 'cdk.tf.json'), 'utf8'),
  );
  return new ProjectFiles(process.cwd(), resolve(output), stacks.join('\n'));
}

/** Creates a folder in `parent` that is removed when this process exits. Removes those of killed runs. */
function workFolder(parent: string): string {
  const remove = (name: string): void => {
    // After a signal, docker may still create its file in the folder.
    rmSync(join(parent, name), { recursive: true, force: true, maxRetries: 5 });
  };
  for (const name of readdirSync(parent))
    if (name.startsWith(DRAFT_PREFIX) && !existsSync(`/proc/${name.slice(DRAFT_PREFIX.length)}`))
      remove(name);
  const own = `${DRAFT_PREFIX}${process.pid}`;
  process.once('exit', () => {
    remove(own);
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.once(signal, () => process.exit(128 + constants.signals[signal]));
  mkdirSync(join(parent, own), { recursive: true, mode: 0o700 });
  return join(parent, own);
}

async function* imageEntries(stack: Stack, architecture: string, work: string): AsyncGenerator<TarEntry> {
  const images = transferredImages(stack.directory);
  if (images.length === 0) return;
  console.log(`Packing ${images.map(({ name }) => name).join(', ')} for ${architecture} ...`);
  const path = join(work, 'images.tar');
  const store = new EngineStore(new DockerCommand(), { recipes: RECIPES_FOLDER, print: console.log });
  const names = await store.save(images, architecture, path);
  yield* storeEntries(`${OWN_FOLDER}/images/${architecture}`, { path, names });
  rmSync(path);
}

/** Puts `entries` into `folder`, followed by their list and the launcher. */
async function* withLauncher(
  folder: string,
  stacks: string,
  entries: AsyncIterable<TarEntry>,
): AsyncGenerator<TarEntry> {
  let list = '';
  for await (const entry of entries) {
    if (!entry.name.includes('\n')) list += `${entry.name}\n`;
    yield { ...entry, name: `${folder}/${entry.name}` };
  }
  const id = randomUUID();
  yield { name: `${folder}/${LISTS_FOLDER}/${id}`, content: list };
  yield { name: `${folder}/${LAUNCHER}`, content: launcherOf(id, stacks), mode: 0o755 };
}
