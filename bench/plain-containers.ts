import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packScripts } from '../lib/core/node/archive';
import { AgentGroup } from '../lib/docker/agent/request';
import { BenchError } from './command';
import { SynthesisedLocalStack } from './synthesised-stack';
import { containerOptions, ContainerSettings } from '../lib/core/node/container-options';
import { DeclaredHost, DeclaredService } from '../lib/rollout/agent/request';

/** The container folders that receive delivered files. They are bind-mounted from the host's folder. */
const MOUNTED = ['/etc/brokers', '/opt/brokers'];
/** The entry point. Here it has no bundle to unpack. */
const UNPACK = '/opt/brokers/unpack';

interface NetworkArguments {
  readonly name: string;
  readonly ipam_config: readonly {
    readonly subnet: string;
    readonly gateway: string;
    readonly ip_range: string;
  }[];
}

/**
 * Writes what `docker-run.sh` needs to start the containers of `stack` into `directory`, with one argument
 * per line:
 * - `network`: the arguments of `docker network create`
 * - `hosts/<name>/arguments`: the arguments of `docker run`, next to the host's files
 * - `groups/<n>/{name,hosts,ready,joined}`: the groups, in the order in which they become healthy
 */
export function writePlainContainers(stack: SynthesisedLocalStack, directory: string): void {
  const [network] = stack.all('docker_network') as NetworkArguments[];
  const [range] = network?.ipam_config ?? [];
  if (network === undefined || range === undefined) throw new BenchError('the local stack has no network');
  writeWords(join(directory, 'network'), [
    `--subnet=${range.subnet}`,
    `--gateway=${range.gateway}`,
    `--ip-range=${range.ip_range}`,
    network.name,
  ]);
  const secrets = new Map<string, string>();
  const requests = stack.agentRequests();
  for (const request of requests) {
    for (const host of request.hosts) {
      for (const service of host.services) {
        const root = join(directory, 'hosts', host.name);
        writeFiles(root, request, service, secrets);
        writeWords(join(root, 'arguments'), [
          ...runOptions(host, service.settings, network.name),
          ...MOUNTED.map((path) => `--volume=${join(root, path)}:${path}`),
          stack.argumentOf(service.settings.image, 'name'),
          ...service.settings.command,
        ]);
      }
    }
  }
  // Brokers come first, because a proxy is not healthy without running servers.
  const isFirst = (group: AgentGroup): number => (group.joinedCommand === undefined ? 1 : 0);
  for (const [index, group] of requests.toSorted((a, b) => isFirst(a) - isFirst(b)).entries()) {
    const root = join(directory, 'groups', String(index));
    writeWords(join(root, 'name'), [group.name]);
    writeWords(
      join(root, 'hosts'),
      group.hosts.map(({ name }) => name),
    );
    writeWords(join(root, 'ready'), group.hosts[0]?.services[0]?.operations.ready ?? []);
    writeWords(join(root, 'joined'), group.joinedCommand ?? []);
  }
}

/** Writes the scripts, delivered files and secrets of a service into the folder of its host. */
function writeFiles(
  root: string,
  { unpack }: AgentGroup,
  service: DeclaredService,
  secrets: Map<string, string>,
): void {
  writeFile(join(root, UNPACK), unpack, 0o755);
  for (const { name, text } of packScripts(service.scripts))
    writeFile(join(root, '/opt/brokers/bin', name), text, 0o755);
  for (const { deliveredTo, text } of service.files) writeFile(join(root, deliveredTo), text, 0o644);
  for (const { name, value } of service.secrets)
    writeFile(join(root, '/etc/brokers/secrets', name), secretFor(secrets, value), 0o644);
}

function runOptions(host: DeclaredHost, settings: ContainerSettings, network: string): string[] {
  return [
    `--name=${host.name}`,
    `--hostname=${host.name}`,
    `--network=${network}`,
    `--ip=${host.address}`,
    '--init',
    '--restart=unless-stopped',
    `--entrypoint=${UNPACK}`,
    '--log-driver=json-file',
    '--log-opt=max-size=10m',
    '--log-opt=max-file=3',
    ...containerOptions(settings).map((option) => option.join('=')),
  ];
}

/** Returns the same random value for the same expression, so that all brokers share one Erlang cookie. */
function secretFor(secrets: Map<string, string>, expression: string): string {
  const value = secrets.get(expression) ?? randomBytes(32).toString('hex');
  secrets.set(expression, value);
  return value;
}

function writeWords(path: string, words: readonly string[]): void {
  writeFile(path, words.map((word) => `${word}\n`).join(''), 0o644);
}

function writeFile(path: string, text: string, mode: number): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
}
