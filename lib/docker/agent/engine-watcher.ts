import { createHash } from 'node:crypto';
import { installedText, sourceOf } from '../../core/node/script';
import { Engine } from '../../rollout/agent/engine/engine';
import { helperOptions, valueOf } from './container';
import { WATCHER_LABEL } from './labels';
import { AgentPlatform } from './request';

/** Where `docker-watcher.pl` looks for the engine. */
const SOCKET = '/run/engine.sock';
/** Where an engine listens that is reached over a network, or that runs in a virtual machine. */
const USUAL_SOCKET = '/var/run/docker.sock';

/** Exits 0 when the engine at the socket has the container whose id is the argument. */
const KNOWS = String.raw`exit(ask('GET', "$ARGV[0]/json") =~ m{^HTTP/\S+ 200 } ? 0 : 1);`;

/** A container that starts others which the engine leaves down. */
export interface EngineWatcher extends Pick<AgentPlatform, 'labels'> {
  readonly name: string;
  readonly image: string;
  /** Name of a file in `scripts` that never ends. It follows `docker-watcher.pl`. */
  readonly script: string;
  /** A label that the watched containers have besides `labels`. */
  readonly watchedLabel: string;
  /** Printed when the watcher cannot run. */
  readonly warning: string;
}

/**
 * Creates a watchdog container, unless one already runs this script with these options. It mounts the
 * engine's socket and has no network. Without Perl in the image or without the socket, it only sleeps, and
 * the deploy warns.
 */
export async function provideWatcher(engine: Engine, watcher: EngineWatcher): Promise<void> {
  const { name, image, labels, watchedLabel, warning } = watcher;
  const asking = perlOf('docker-watcher');
  const script = asking + perlOf(watcher.script);
  const run = [...helperOptions(name, labels), '--network=none'];
  const digest = createHash('sha256')
    .update([...run, script].join(' '))
    .digest('hex')
    .slice(0, 16);
  const found = await engine.inspect(name, `{{.State.Running}} ${valueOf(WATCHER_LABEL)}`);
  if (found === `true ${digest}`) return;
  const remove = ['rm', '--force', '--volumes', name];
  for (const path of await socketsOf(engine)) {
    await engine.run(remove);
    const { code, stdout: id } = await engine.run([
      ...[...run, `--label=${WATCHER_LABEL}=${digest}`],
      ...[`--mount=type=bind,source=${path},target=${SOCKET}`, '--security-opt=label=disable', '--user=0'],
      ...['--entrypoint=perl', image, '-e', script, watchedLabel],
      ...Object.entries(labels).map(([label, value]) => `${label}=${value}`),
    ]);
    // The container also starts if it has no Perl, or if the socket belongs to another engine.
    if (code === 0 && (await engine.exec(name, ['perl', '-e', asking + KNOWS, id.trim()])).code === 0) return;
  }
  await engine.run(remove);
  console.log(warning);
  await engine.run([...run, '--entrypoint=sleep', image, '2147483647']);
}

/** Reads a script without comments. Any other change of its text replaces the watchers that run. */
function perlOf(name: string): string {
  return installedText(sourceOf(`${name}.pl`))
    .replace(/^#!.*/, '')
    .trimEnd();
}

/** Lists the paths that the engine's socket may have on the engine's own machine. */
async function socketsOf(engine: Engine): Promise<ReadonlySet<string>> {
  const { stdout } = await engine.run(['context', 'inspect', '--format', '{{.Endpoints.docker.Host}}']);
  const [, path = USUAL_SOCKET] = /^unix:\/\/(.+)$/.exec(stdout.trim()) ?? [];
  return new Set([path, USUAL_SOCKET]);
}
