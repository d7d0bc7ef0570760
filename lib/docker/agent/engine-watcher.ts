import { createHash } from 'node:crypto';
import { Engine } from '../../rollout/agent/engine';
import { helperOptions, valueOf } from './container';
import { WATCHER_LABEL } from './labels';
import { AgentPlatform } from './request';

const SOCKET = '/run/engine.sock';
/** Where an engine listens that is reached over a network, or that runs in a virtual machine. */
const USUAL_SOCKET = '/var/run/docker.sock';

/** Begins each script. Every Debian and Ubuntu image has Perl. */
const ASKING = String.raw`
use strict;
use IO::Socket::UNIX;
my $labels = join ',', map { "%22$_%22" } map { s/([^\w.=-])/sprintf '%%%02X', ord $1/ger } @ARGV;
sub ask {
  my $engine = IO::Socket::UNIX->new('${SOCKET}') or return '';
  print $engine "$_[0] /containers/$_[1] HTTP/1.0\r\nHost: engine\r\nContent-Length: 0\r\n\r\n";
  local $/;
  return scalar <$engine> // '';
}
sub has_error { return $_[0] =~ /"Error":"[^"]/ }
sub watched {
  my $states = join ',', map { "%22$_%22" } @_;
  return ask('GET', "json?all=1&filters={%22label%22:[$labels],%22status%22:[$states]}") =~ /"Id":"([0-9a-f]{64})"/g;
}`;

/** Exits 0 when the engine at the socket has the container whose id is the argument. */
const KNOWS = String.raw`exit(ask('GET', "$ARGV[0]/json") =~ m{^HTTP/\S+ 200 } ? 0 : 1);`;

/** A container that starts others which the engine leaves down. */
export interface EngineWatcher extends Pick<AgentPlatform, 'labels'> {
  readonly name: string;
  readonly image: string;
  /**
   * Perl that never ends. `watched(STATE…)` lists ids, and `ask(METHOD, PATH)` calls the containers API.
   * `has_error(INSPECTION)` tells whether a container's last start has failed.
   */
  readonly script: string;
  /** A label that the watched containers have besides `labels`. */
  readonly watchedLabel: string;
  /** Printed when the watcher cannot run. */
  readonly warning: string;
}

/**
 * Creates a watcher, unless it runs with this script. The container has the engine's socket and no network.
 * Without Perl in the image or without the socket, the container only sleeps and the deploy warns.
 */
export async function provideWatcher(engine: Engine, watcher: EngineWatcher): Promise<void> {
  const { name, image, labels, watchedLabel, warning } = watcher;
  const script = ASKING + watcher.script;
  const digest = createHash('sha256').update(script).digest('hex').slice(0, 16);
  const found = await engine.inspect(name, `{{.State.Running}} ${valueOf(WATCHER_LABEL)}`);
  if (found === `true ${digest}`) return;
  const remove = ['rm', '--force', '--volumes', name];
  const run = [...helperOptions(name, labels), '--network=none'];
  for (const path of await socketsOf(engine)) {
    await engine.run(remove);
    const { code, stdout: id } = await engine.run([
      ...[...run, `--label=${WATCHER_LABEL}=${digest}`],
      ...[`--mount=type=bind,source=${path},target=${SOCKET}`, '--security-opt=label=disable', '--user=0'],
      ...['--entrypoint=perl', image, '-e', script, watchedLabel],
      ...Object.entries(labels).map(([label, value]) => `${label}=${value}`),
    ]);
    // The engine also starts a container that lacks Perl, or whose socket leads elsewhere.
    if (code === 0 && (await engine.exec(name, ['perl', '-e', ASKING + KNOWS, id.trim()])).code === 0) return;
  }
  await engine.run(remove);
  console.log(warning);
  await engine.run([...run, '--entrypoint=sleep', image, '2147483647']);
}

/** Lists the paths that the engine's socket may have on the engine's own machine. */
async function socketsOf(engine: Engine): Promise<ReadonlySet<string>> {
  const { stdout } = await engine.run(['context', 'inspect', '--format', '{{.Endpoints.docker.Host}}']);
  const [, path = USUAL_SOCKET] = /^unix:\/\/(.+)$/.exec(stdout.trim()) ?? [];
  return new Set([path, USUAL_SOCKET]);
}
