import { helperOptions } from './container';
import { starterName } from './container-name';
import { Engine } from '../../rollout/agent/engine';
import { GROUP_LABEL, HOST_LABEL } from './labels';
import { AgentGroup } from './request';

const SOCKET = '/run/engine.sock';
/** Where an engine listens that is reached over a network. */
const USUAL_SOCKET = '/var/run/docker.sock';

/**
 * Restarts services after an engine restart. Before release 29, the engine starts all containers at once.
 * It leaves a container down if the holder of its network does not run yet.
 * Every Debian and Ubuntu image has Perl.
 */
const START_SERVICES = String.raw`
use strict;
use IO::Socket::UNIX;
my $labels = join ',', map { "%22$_%22" } @ARGV;
sub ask {
  my $engine = IO::Socket::UNIX->new('${SOCKET}') or return '';
  print $engine "$_[0] /containers/$_[1] HTTP/1.0\r\nHost: engine\r\nContent-Length: 0\r\n\r\n";
  local $/;
  return scalar <$engine> // '';
}
for (1 .. 120) {
  my $down = ask('GET', "json?all=1&filters={%22label%22:[$labels],%22status%22:[%22created%22,%22exited%22]}");
  for my $id ($down =~ /"Id":"([0-9a-f]{64})"/g) {
    ask('POST', "$id/start") if ask('GET', "$id/json") =~ /"Error":"[^"]*cannot join network of a non running/;
  }
  sleep 1;
}
sleep 86400 while 1;`;

/**
 * Creates a container that restarts, with the engine, the services that share a host's address. The container
 * has the engine's socket and no network. Does nothing if it already runs, or if each host has one service.
 * Without Perl in the image, the container only sleeps and the deploy warns.
 */
export async function provideStarter(engine: Engine, group: AgentGroup): Promise<void> {
  if (group.hosts.every(({ services }) => services.length === 1)) return;
  const name = starterName(group.name);
  if ((await engine.inspect(name, '{{.State.Running}}')) === 'true') return;
  await engine.run(['rm', '--force', '--volumes', name]);
  const image = group.hosts[0]?.services[0]?.settings.image ?? '';
  const [, path = USUAL_SOCKET] =
    /^unix:\/\/(.+)$/.exec(group.engine ?? process.env['DOCKER_HOST'] ?? '') ?? [];
  const labels = { ...group.labels, [GROUP_LABEL]: group.name };
  const run = [...helperOptions(name, labels), '--network=none'];
  const started = await engine.run([
    ...run,
    ...[`--mount=type=bind,source=${path},target=${SOCKET}`, '--security-opt=label=disable', '--user=0'],
    ...['--entrypoint=perl', image, '-e', START_SERVICES, HOST_LABEL],
    ...Object.entries(labels).map(([label, value]) => `${label}=${value}`),
  ]);
  if (started.code === 0) return;
  await engine.run(['rm', '--force', '--volumes', name]);
  console.log(`${group.name}: services may stay down after a restart of the engine: deploy again then`);
  await engine.run([...run, '--entrypoint=sleep', image, '2147483647']);
}
