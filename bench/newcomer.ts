/** Measures how long a new user of the package waits for the install and the first cluster. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { CommandOptions, must, run } from './command';
import { sweep } from './engine';
import { deployPrograms } from './machine';
import { PREFIX, ROOT } from './names';
import { Figure, Part } from './report';

/** A separate prefix for image names, so that the engine has none of the images or their layers cached. */
const IMAGES = `${PREFIX}images/`;
const INSTALL = ['install', '--prefer-offline', '--no-audit', '--no-fund', 'cdktf', 'constructs'];
const DEPLOY = ['cdktf', 'deploy', '--auto-approve'];
/** The `.invalid` domain never resolves, so no registry is reachable. */
const VARIABLES = { CI: '1', CHECKPOINT_DISABLE: '1', BROKERS_REGISTRY_MIRROR: 'registry.invalid' };

/** Measures the first steps. @throws BenchError when one of them fails */
export async function measureNewcomer(say: (line: string) => void): Promise<Part> {
  const root = mkdtempSync(join(tmpdir(), PREFIX));
  const timed = async (
    what: string,
    place: CommandOptions,
    ...[program, ...words]: Words
  ): Promise<number> => {
    const started = performance.now();
    await must(program, words, place);
    const seconds = (performance.now() - started) / 1000;
    say(`  ${what}: ${seconds.toFixed(1)} s`);
    return seconds;
  };
  try {
    await sweep();
    const url = `git+${pathToFileURL(ROOT).href}`;
    const fromGit = await timed(
      'from git',
      emptyFolder(root, 'git'),
      'npm',
      ...INSTALL,
      '--allow-git=root',
      url,
    );

    const packing = ['pack', '--silent', '--ignore-scripts', '--pack-destination', root];
    const tarball = join(root, await must('npm', packing, { cwd: ROOT }));
    const place = emptyFolder(root, 'tarball');
    const install = await timed('from a tarball', place, 'npm', ...INSTALL, tarball);
    const init = await timed('init', place, 'npx', 'cdktf-brokers', 'init');
    rename(place.cwd);
    const deploy = await timed('deploy', place, 'npx', ...DEPLOY);
    const all = install + init + deploy;

    return {
      title: 'Newcomer',
      method: [
        "Installs the package into empty folders, with npm's cache filled: from a git URL of the last commit, and from a tarball.",
        'Runs `init` and `cdktf deploy` in the second, once. No registry answers, so the deploy builds a Debian base image and the images for RabbitMQ and the published port.',
      ],
      programs: await deployPrograms(),
      measurements: [
        { what: 'install from a git URL', unit: 's', values: [fromGit] },
        { what: 'empty folder to serving', unit: 's', values: [all] },
        ...Object.entries({ install, init, deploy }).map(([what, seconds]) => ({
          what,
          unit: 's' as const,
          values: [seconds],
          detail: true,
        })),
      ],
      figures: [figure('from a git URL', fromGit, 45), figure('to a serving RabbitMQ', all, 150)],
      remarks: [],
    };
  } finally {
    await sweep();
    await removeImages();
    rmSync(root, { recursive: true, force: true });
  }
}

type Words = readonly [program: string, ...words: string[]];

function figure(what: string, value: number, atMost: number): Figure {
  return { what: `newcomer: seconds ${what}`, value, bound: { atMost } };
}

function emptyFolder(root: string, name: string): CommandOptions & { readonly cwd: string } {
  const cwd = join(root, name);
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
  return { cwd, env: VARIABLES, timeoutSeconds: 1800 };
}

/** Adds the benchmark's prefix to the names of the stack, its cluster, and the installed package's images. */
function rename(project: string): void {
  rewrite(join(project, 'main.mts'), /'(messaging|rabbitmq)'/g, `'${PREFIX}$1'`);
  const library = join(project, 'node_modules/cdktf-brokers/dist/lib');
  for (const file of readdirSync(library, { recursive: true, encoding: 'utf8' }))
    if (/\.c?js$/.test(file))
      rewrite(join(library, file), /cdktf-brokers\/(?=(?:debian|\$\{kind\}):)/g, IMAGES);
}

function rewrite(path: string, pattern: RegExp, replacement: string): void {
  writeFileSync(path, readFileSync(path, 'utf8').replace(pattern, replacement));
}

async function removeImages(): Promise<void> {
  const listing = ['images', `--filter=reference=${IMAGES}*`, '--format={{.Repository}}:{{.Tag}}'];
  const names = await must('docker', listing, { cleansUp: true });
  if (names !== '') await run('docker', ['rmi', ...names.split('\n')], { cleansUp: true });
}
