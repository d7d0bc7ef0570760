import { UNPACK_PATH } from '../../core/node/bundle';
import {
  ContainerSettings,
  containerOptions,
  settingsLabel,
  NO_NEW_PRIVILEGES,
} from '../../core/node/container-options';
import { LOG_OPTIONS } from '../../core/node/unit-options';
import { AgentError } from '../../rollout/agent/agent-error';
import { isProxySetting } from '../../rollout/agent/engine/client-settings';
import { Engine, engineReason } from '../../rollout/agent/engine/engine';
import { FileCopy, copyInto } from '../../rollout/agent/files/copies';
import { DeclaredHost } from '../../rollout/agent/request';
import { GROUP_LABEL, HOST_LABEL } from './labels';
import { AgentGroup } from './request';

/** Returns a `docker inspect` format for a label. A missing label gives an empty string, not `<no value>`. */
export function valueOf(label: string): string {
  return `{{with index .Config.Labels "${label}"}}{{.}}{{end}}`;
}

/** Added to a container's stop timeout. */
const STOP_MARGIN_SECONDS = 60;

/** A container's network: its host's name and address, or the network of another container. */
export type Place = 'host' | { readonly networkOf: string };

/** A container to create. */
export interface NewContainer {
  readonly name: string;
  readonly place: Place;
  readonly settings: ContainerSettings;
  readonly copies: readonly FileCopy[];
  /** See `restoreFiles`. @default `copies` has all files */
  readonly previousFiles?: Buffer | undefined;
}

/**
 * Creates a container with its initial files, and starts it.
 * @throws AgentError if the engine reports an error
 */
export async function createContainer(
  engine: Engine,
  group: AgentGroup,
  host: DeclaredHost,
  { name, place, settings, copies, previousFiles }: NewContainer,
): Promise<void> {
  const labels = { ...group.labels, [GROUP_LABEL]: group.name, [HOST_LABEL]: host.name };
  await engine.require(
    [
      'create',
      `--name=${name}`,
      ...(place === 'host'
        ? [`--hostname=${host.name}`, `--network=${group.network}`, `--ip=${host.address}`]
        : [`--network=container:${place.networkOf}`]),
      '--init',
      '--restart=unless-stopped',
      '--pull=never',
      ...Object.entries(labels).map(([label, value]) => `--label=${label}=${value}`),
      ...LOG_OPTIONS,
      ...(await imageProxies(engine, settings.image)),
      ...[...containerOptions(settings), settingsLabel(settings)].map((option) => option.join('=')),
      `--entrypoint=${UNPACK_PATH}`,
      settings.image,
      ...settings.command,
    ],
    'the container cannot be created',
  );
  await copyInto(engine, name, copies);
  if (previousFiles !== undefined) await restoreFiles(engine, name, previousFiles);
  await atItsAddress(engine, group, host, () =>
    engine.require(['start', name], 'the container does not start'),
  );
}

/** Unpacks an archive of `/etc/brokers`. The next start deletes the files that its manifest does not list. */
export async function restoreFiles(engine: Engine, name: string, input: Buffer): Promise<void> {
  await engine.require(['cp', '-', `${name}:/etc`], 'its previous files cannot be restored', { input });
}

/** Repeats the proxy variables of an image as options. `DockerCommand` unsets all that no option sets. */
async function imageProxies(engine: Engine, image: string): Promise<readonly string[]> {
  const format = '{{range .Config.Env}}{{println .}}{{end}}';
  const { stdout } = await engine.run(['image', 'inspect', '--format', format, image]);
  return stdout
    .split('\n')
    .filter(isProxySetting)
    .map((setting) => `--env=${setting}`);
}

/** Begins the command for a helper container, which starts with the engine and stays until removed. */
export function helperOptions(name: string, labels: Readonly<Record<string, string>>): readonly string[] {
  return [
    ...['run', '--detach', '--init', '--restart=unless-stopped', '--pull=never', '--cap-drop=ALL'],
    `--security-opt=${NO_NEW_PRIVILEGES}`,
    // The stop signal of the official HAProxy image would wait for all clients to disconnect.
    '--stop-signal=SIGTERM',
    ...[`--name=${name}`, '--no-healthcheck', ...LOG_OPTIONS],
    ...Object.entries(labels).map(([label, value]) => `--label=${label}=${value}`),
  ];
}

/**
 * Creates the idle container that holds a host's address. The host's services share its network.
 *
 * Like the watchdogs, it keeps the image that it was created with, and listens on no port.
 * @throws AgentError if the engine reports an error
 */
export async function createNetworkHolder(
  engine: Engine,
  group: AgentGroup,
  host: DeclaredHost,
  name: string,
): Promise<void> {
  const image = host.services[0]?.settings.image ?? '';
  const labels = { ...group.labels, [GROUP_LABEL]: group.name, [HOST_LABEL]: host.name };
  const run = [
    ...helperOptions(name, labels),
    ...[`--hostname=${host.name}`, `--network=${group.network}`, `--ip=${host.address}`],
    ...['--entrypoint=sleep', image, '2147483647'],
  ];
  await atItsAddress(engine, group, host, () =>
    engine.require(run, 'the container that holds the address cannot be created'),
  );
}

/** Runs `start`. If the host's address is taken, the error names the container that has it. */
async function atItsAddress<T>(
  engine: Engine,
  { network }: AgentGroup,
  { name, address }: DeclaredHost,
  start: () => Promise<T>,
): Promise<T> {
  try {
    return await start();
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    const format = '{{range .Containers}}{{.Name}} {{.IPv4Address}}{{"\\n"}}{{end}}';
    const { stdout } = await engine.run(['network', 'inspect', '--format', format, network]);
    const [holder] =
      stdout
        .split('\n')
        .find((line) => line.includes(` ${address}/`))
        ?.split(' ') ?? [];
    if (holder === undefined || holder === name) throw error;
    throw new AgentError(
      `address ${address} is already used by container ${holder} in network ${network}: remove that container`,
    );
  }
}

/** Stops a container gracefully and removes it, if it exists. Named volumes stay. */
export async function removeContainer(
  engine: Engine,
  name: string,
  stopTimeoutSeconds: number,
): Promise<void> {
  await stopContainer(engine, name, stopTimeoutSeconds);
  // The holder of a host's address has anonymous volumes from its image.
  const { code, stderr } = await engine.run(['rm', '--force', '--volumes', name]);
  // Somebody else may have removed it, or be removing it.
  if (code !== 0 && !(await isGoneOr(engine, name, ['removing'])))
    throw new AgentError(`the container cannot be removed: ${engineReason(stderr)}`);
}

/** Stops a container gracefully, if it exists. */
export async function stopContainer(engine: Engine, name: string, stopTimeoutSeconds: number): Promise<void> {
  const { code, stderr } = await engine.run(
    ['stop', '--time', String(stopTimeoutSeconds), name],
    undefined,
    stopTimeoutSeconds + STOP_MARGIN_SECONDS,
  );
  if (code !== 0 && !(await isGoneOr(engine, name, ['created', 'exited', 'removing', 'dead'])))
    throw new AgentError(`the container cannot be stopped: ${engineReason(stderr)}`);
}

/** Whether a container is missing, or has one of `states`. */
async function isGoneOr(engine: Engine, name: string, states: readonly string[]): Promise<boolean> {
  const state = await engine.inspect(name, '{{.State.Status}}');
  return state === undefined || states.includes(state);
}

/** @throws AgentError if `container` has been removed, with the command that recreates it */
export async function assertContainerExists(engine: Engine, container: string, stack: string): Promise<void> {
  if (!(await engine.has(container)))
    throw new AgentError(`there is no container ${container}. To recreate it: npx cdktf deploy ${stack}`);
}
