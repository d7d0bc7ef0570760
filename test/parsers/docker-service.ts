import { packScripts } from '../../lib/core/node/archive';
import { ContainerSettings } from '../../lib/core/node/container-options';
import { nodeScript } from '../../lib/core/node/script';
import { createMissing } from '../../lib/docker/agent/docker-hosts';
import { DockerService } from '../../lib/docker/agent/docker-service';
import { AgentGroup } from '../../lib/docker/agent/request';
import { FIRST_ALERT } from '../../lib/proxy/proxy-service';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { CommandResult } from '../../lib/rollout/agent/engine/engine';
import { SerialQueue } from '../../lib/rollout/agent/process/serial-queue';
import { DeclaredSecret, DeclaredService } from '../../lib/rollout/agent/request';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';

export const NAME = `e2e-service-${process.pid}`;
const ADDRESS = '172.31.82.2';
/** Any image will do, because no test needs its software. */
export const { proxy: IMAGE } = engineImages();

/** A minimal entry point for the containers. */
const START = [
  '#!/bin/sh',
  'set -e',
  '/opt/brokers/bin/install-files >/dev/null',
  'rm -f /run/brokers/unapplied',
  'cat /etc/app.conf >>/tmp/started',
  '! grep -q "will not start" /etc/app.conf || { echo "[ALERT] it cannot start" >&2; exit 1; }',
  'touch /run/brokers/started',
  'exec sleep 600',
  '',
].join('\n');

/** A file as a service declares it. */
export interface DeclaredFile {
  readonly text: string;
  readonly effect: 'none' | 'reload' | 'restart';
}

/** The declaration of a service. Anything omitted has the default of these tests. */
export interface Declared {
  readonly files?: Readonly<Record<string, DeclaredFile>>;
  readonly scripts?: Readonly<Record<string, string>>;
  /** The value of each secret, and the action that a change of it requires. */
  readonly secrets?: Readonly<
    Record<string, { readonly value: string; readonly effect: DeclaredSecret['onChange'] }>
  >;
  readonly settings?: Partial<ContainerSettings>;
  readonly operations?: Partial<DeclaredService['operations']>;
  /** Names of the services of the host. */
  readonly services?: readonly string[];
  /** The host's address, for a test file with a network of its own. */
  readonly address?: string;
}

/** The file that the software of these tests reads. */
export const conf = (text: string): Readonly<Record<string, DeclaredFile>> => ({
  '/etc/app.conf': { text: `${text}\n`, effect: 'reload' },
});

/** Returns the service as a new run of the agent sees it, with no knowledge of earlier runs. */
export function declared(what: Declared = {}, name = 'app'): DockerService {
  const request = requestOf(what);
  const [host] = request.hosts;
  const service = host?.services.find((each) => each.name === name);
  if (host === undefined || service === undefined) throw new Error(`there is no service ${name}`);
  return new DockerService(new DockerCommand(), request, host, service, new SerialQueue());
}

/** Creates the declared containers, and waits until their files are in place. */
export async function started(what: Declared = {}): Promise<void> {
  await createMissing(new DockerCommand(), requestOf(what));
  for (const name of what.services ?? ['app']) await declared(what, name).inspect();
}

/** Creates the container without a record of its settings. */
export async function startedByPreviousVersion(): Promise<void> {
  const place = [`--network=${NAME}`, `--ip=${ADDRESS}`];
  const start = 'mkdir -p /run/brokers; touch /run/brokers/started; exec sleep 600';
  await must(
    'docker',
    'run',
    '--detach',
    '--init',
    `--name=${NAME}`,
    ...place,
    '--entrypoint=sh',
    IMAGE,
    '-c',
    start,
  );
}

/** Runs a command in a container, which must succeed. */
export function inside(...command: readonly string[]): Promise<string> {
  return must('docker', 'exec', NAME, ...command);
}

/** Returns the contents of a file in the container, or `undefined` if it does not exist. */
export async function content(path: string): Promise<string | undefined> {
  const { code, stdout } = await run('docker', ['exec', NAME, 'cat', path]);
  return code === 0 ? stdout.trim() : undefined;
}

/** Creates the network for all containers. `removeNetwork` removes it. */
export async function createNetwork(): Promise<void> {
  await must('docker', 'network', 'create', '--subnet', '172.31.82.0/28', NAME);
}

export async function removeNetwork(): Promise<void> {
  await must('docker', 'network', 'rm', NAME);
}

/** Removes the containers and volumes, including those of hosts with several services. */
export async function removeContainers(): Promise<void> {
  const ids = async (...listing: readonly string[]): Promise<string[]> =>
    (await must('docker', ...listing)).split('\n').filter((id) => id !== '');
  const containers = await ids('ps', '--all', '--quiet', `--filter=name=^${NAME}`);
  if (containers.length > 0) await must('docker', 'rm', '--force', '--volumes', ...containers);
  const volumes = await ids('volume', 'ls', '--quiet', `--filter=name=^${NAME}`);
  if (volumes.length > 0) await must('docker', 'volume', 'rm', ...volumes);
}

/** Runs `docker inspect` with a format. */
export function inspected(format: string, container = NAME): Promise<string> {
  return must('docker', 'inspect', '--format', format, container);
}

/** Writes `text` to a file in the container. */
export function write(path: string, text: string): Promise<CommandResult> {
  return new DockerCommand().exec(NAME, ['sh', '-c', `cat >${path}`], { input: text });
}

export function requestOf({
  files = conf('first'),
  scripts = {},
  secrets = {},
  settings = {},
  operations = {},
  services = ['app'],
  address = ADDRESS,
}: Declared): AgentGroup {
  const all = { start: START, ...scripts };
  const manifest = [
    ...Object.entries(files).map(([path, { effect }]) => `0644 root ${effect} ${path}\n`),
    ...Object.keys(secrets).map((name) => `0400 root none /etc/brokers/secrets/${name}\n`),
  ].join('');
  const list = '/etc/brokers/manifest';
  const service = (name: string): DeclaredService => ({
    name,
    software: { kind: 'test', version: '1', components: [] },
    settings: {
      image: IMAGE,
      command: ['/opt/brokers/bin/start'],
      environment: {},
      capabilities: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'KILL'],
      volumes: { [`${NAME}-${name}`]: '/data' },
      healthCheck: {
        command: ['true'],
        intervalSeconds: 60,
        timeoutSeconds: 5,
        retries: 3,
        startPeriodSeconds: 5,
      },
      stopTimeoutSeconds: 5,
      noNewPrivileges: true,
      ...settings,
    },
    files: [
      { path: list, deliveredTo: list, text: manifest || '\n', onChange: 'none' },
      ...Object.entries(files).map(([path, { text, effect }]) => ({
        path,
        deliveredTo: `/etc/brokers/delivered${path}`,
        text,
        onChange: effect,
      })),
    ],
    scripts: packScripts(Object.entries(all).map(([each, text]) => ({ name: each, text }))),
    secrets: Object.entries(secrets).map(([each, { value, effect }]) => ({
      name: each,
      value,
      onChange: effect,
    })),
    operations: { ready: ['true'], failures: [FIRST_ALERT], ...operations },
  });
  return {
    stack: 'stack',
    commandService: 'app',
    unpack: nodeScript('unpack').text,
    name: 'group',
    network: NAME,
    labels: {},
    hosts: [{ name: NAME, address, services: services.map(service) }],
    readyTimeoutSeconds: 10,
  };
}

/** Runs a whole delivery: installs the files, has the software read them, and records that. */
export async function rolledOut(what: Declared): Promise<readonly string[]> {
  const service = declared({ ...RELOADING, ...what });
  if ((await service.inspect()).current) return [];
  const changes = await service.put();
  if (changes.some(({ effect }) => effect === 'reload')) await service.reload();
  await service.markFilesApplied();
  return changes.map(({ effect, path }) => `${effect} ${path}`);
}

const RELOADING: Declared = {
  operations: { reload: ['sh', '-c', 'cat /etc/app.conf >>/tmp/reloaded; test ! -e /tmp/refuse'] },
};

/** The file contents that the software was asked to read, in order. */
export const reloaded = async (): Promise<string> => (await content('/tmp/reloaded')) ?? '';
