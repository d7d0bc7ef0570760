import { createHash } from 'node:crypto';
import { AgentError } from '../../rollout/agent/agent-error';
import { Engine, engineReason, pause, describeContainerState } from '../../rollout/agent/engine/engine';
import { HostStatus } from '../../rollout/agent/health/host-status';
import { disrupt } from '../../rollout/rules/safe-point';
import { helperOptions, removeContainer, valueOf } from './container';
import { watchdogName } from './container-name';
import { listContainersByLabels, labelFilters, removeContainers } from './docker-hosts';
import { provideWatcher } from './engine-watcher';
import { FORWARDER_LABEL, GROUP_LABEL, PORT_LABEL } from './labels';
import { isHeldHere } from './local-ports';
import { collide, MachinePort, onlyAddressOf } from './port-collision';
import { AgentForwarder, AgentPorts, AgentPortsGroup } from './request';
import { runWithUnfinishedMarker } from './unfinished';

const STOP_SECONDS = 10;
const LISTEN_SECONDS = 60;
const POLL_MILLISECONDS = 200;
const NOBODY = '65534:65534';
const RUN_HAPROXY = 'printf %s "$CONFIG" >/tmp/haproxy.cfg && exec haproxy -db -f /tmp/haproxy.cfg';

/** A forwarder on the engine. */
interface ExistingForwarder {
  readonly name: string;
  readonly running: boolean;
  readonly at: MachinePort;
  readonly digest: string;
  readonly address: string;
}

/**
 * Opens the new ports before any host changes, and leaves the old ones open. A port that must wait for an old
 * one to close is left to `publish`.
 * @throws AgentError if a port cannot be opened, or if servers would advertise a port that must wait
 */
export async function openPorts(engine: Engine, declared: AgentPorts): Promise<void> {
  const image = declared.forwarders[0]?.image ?? '';
  await runWithUnfinishedMarker(engine, { ...declared, image }, async () => {
    const found = await forwardersOn(engine, declared);
    const ports = keepIpv6(declared, found);
    const opening = listMissingForwarders(ports, found).filter((forwarder) => {
      const holder = conflictsOf(forwarder, found).find((each) => !isRemovedAtOnce(ports, each, forwarder));
      if (holder === undefined) return true;
      if (holder.name === forwarder.name || !ports.advertised.includes(forwarder.name)) return false;
      throw new AgentError(
        `${forwarder.title} cannot move to ${forwarder.at} while that port is still advertised for ` +
          `${holder.name}: deploy with unused ports first, and then with these`,
      );
    });
    await open(engine, ports, opening, found);
  });
}

/**
 * Brings the forwarders to the declared state, without touching those that already match. An old port closes
 * after the new ones are open, unless one of them needs the same port.
 * @throws AgentError if a port cannot be opened
 */
export async function publish(engine: Engine, declared: AgentPorts): Promise<void> {
  const image = declared.forwarders[0]?.image ?? '';
  await runWithUnfinishedMarker(engine, { ...declared, image }, async () => {
    const found = await forwardersOn(engine, declared);
    const ports = keepIpv6(declared, found);
    const { name, forwarders } = ports;
    const kept = await open(engine, ports, listMissingForwarders(ports, found), found);
    for (const each of kept.filter((one) => !forwarders.some((other) => isCurrent(ports, one, other)))) {
      await disrupt(() => removeContainer(engine, each.name, STOP_SECONDS));
      console.log(`${each.name}: port closed, because it is no longer declared`);
    }
    await provideWatcher(engine, {
      name: watchdogName(name),
      image,
      labels: labelsOf(ports),
      script: 'docker-keep-forwarders',
      watchedLabel: FORWARDER_LABEL,
      warning:
        `${name}: the port watchdog cannot run. ` +
        'If the container of a published port is killed, deploy again to reopen it',
    });
  });
}

/** Removes the forwarders and their watchdog. */
export async function unpublish(engine: Engine, ports: AgentPortsGroup): Promise<void> {
  await removeContainers(engine, await listContainersByLabels(engine, labelsOf(ports)), STOP_SECONDS);
}

/** Reports whether each published port's forwarder is running. Its group reports the health of the hosts. */
export function portStatuses(engine: Engine, { forwarders }: AgentPorts): Promise<readonly HostStatus[]> {
  const statuses = forwarders.map(async ({ name, title, at }) => {
    const status = { host: title, service: name, description: `on ${at}`, differing: [] };
    const [state, since = ''] =
      (await engine.inspect(name, '{{.State.Status}} {{.State.StartedAt}}'))?.split(' ') ?? [];
    if (state === 'running') return { ...status, since };
    // Its log lists only connections, so it would not explain the problem.
    return { ...status, problem: `container ${name} ${describeContainerState(state ?? 'missing')}` };
  });
  return Promise.all(statuses);
}

/**
 * Up to 0.7.0, a bare port was bound without an address, which includes IPv6. As `0.0.0.0:PORT` it keeps that
 * binding, and so its container and its clients, unless another port now needs the number.
 */
function keepIpv6(ports: AgentPorts, found: readonly ExistingForwarder[]): AgentPorts {
  const forwarders = ports.forwarders.map((forwarder) => {
    const { name, at, port } = forwarder;
    const listensOnIpv6Too =
      at === `0.0.0.0:${port}` &&
      found.some((each) => each.name === name && each.at.address === undefined) &&
      ports.forwarders.every((other) => other === forwarder || other.port !== port);
    return listensOnIpv6Too ? { ...forwarder, at: String(port) } : forwarder;
  });
  return { ...ports, forwarders };
}

function isCurrent({ reserved }: AgentPorts, found: ExistingForwarder, declared: AgentForwarder): boolean {
  return found.running && found.digest === digestOf(declared) && !reserved.includes(found.address);
}

function listMissingForwarders(
  ports: AgentPorts,
  found: readonly ExistingForwarder[],
): readonly AgentForwarder[] {
  return ports.forwarders.filter((declared) => !found.some((each) => isCurrent(ports, each, declared)));
}

function conflictsOf(
  forwarder: AgentForwarder,
  found: readonly ExistingForwarder[],
): readonly ExistingForwarder[] {
  return found.filter(({ at }) => collide(at, portOf(forwarder)));
}

/**
 * Whether an old forwarder is removed at once: it is down, has a host's address, or binds fewer addresses.
 */
function isRemovedAtOnce(
  { reserved }: AgentPorts,
  previous: ExistingForwarder,
  forwarder: AgentForwarder,
): boolean {
  const widens = onlyAddressOf(previous.at) !== undefined && onlyAddressOf(portOf(forwarder)) === undefined;
  return (
    !previous.running || reserved.includes(previous.address) || (previous.name === forwarder.name && widens)
  );
}

function portOf({ at, port }: AgentForwarder): MachinePort {
  const address = /^\[?(?<address>.+?)\]?:\d+$/.exec(at)?.groups?.['address'];
  return address === undefined ? { port } : { address, port };
}

/** Creates `forwarders`, after removing whatever holds their ports. Returns the rest of `found`. */
async function open(
  engine: Engine,
  ports: AgentPorts,
  forwarders: readonly AgentForwarder[],
  found: readonly ExistingForwarder[],
): Promise<readonly ExistingForwarder[]> {
  await assertFreeHere(engine, forwarders, found);
  const conflicting = new Set(forwarders.flatMap((forwarder) => conflictsOf(forwarder, found)));
  const replace = async (): Promise<readonly ExistingForwarder[]> => {
    for (const each of conflicting) await removeContainer(engine, each.name, STOP_SECONDS);
    const others = found.filter((each) => !conflicting.has(each));
    const kept = await renameConflictingForwarders(engine, ports, forwarders, others);
    const taken = [...ports.reserved, ...kept.map(({ address }) => address)];
    for (const forwarder of forwarders) {
      const address = await freeAddress(engine, ports, taken);
      taken.push(address);
      await create(engine, ports, forwarder, address);
      console.log(`${forwarder.title}: published on ${forwarder.at}`);
    }
    return kept;
  };
  return [...conflicting].some(({ running }) => running) ? disrupt(replace) : replace();
}

/** Skips a port that one of our running forwarders has, because that one would answer. */
async function assertFreeHere(
  engine: Engine,
  forwarders: readonly AgentForwarder[],
  found: readonly ExistingForwarder[],
): Promise<void> {
  const unused = forwarders.filter(
    ({ port }) => !found.some(({ running, at }) => running && at.port === port),
  );
  const problems = await Promise.all(
    unused.map(async (forwarder) => {
      if (!(await isHeldHere(engine, portOf(forwarder)))) return [];
      const { title, at, port } = forwarder;
      const container = await findContainerOn(engine, port);
      // A paused forwarder still holds its port.
      if (found.some(({ name }) => name === container)) return [];
      const holder =
        container === undefined
          ? 'another program on this computer listens on the port'
          : `the port is taken by container ${container}`;
      return `${title} cannot be published on ${at}: ${holder}; stop that, or publish another port`;
    }),
  );
  if (problems.flat().length > 0) throw new AgentError(problems.flat().join('\n'));
}

/**
 * Renames an old forwarder whose name is needed, as when a port moves to another address. Restores its name
 * if that move is reverted.
 */
async function renameConflictingForwarders(
  engine: Engine,
  ports: AgentPorts,
  coming: readonly AgentForwarder[],
  found: readonly ExistingForwarder[],
): Promise<readonly ExistingForwarder[]> {
  const findDeclaredForwarder = (each: ExistingForwarder): AgentForwarder | undefined =>
    ports.forwarders.find((forwarder) => isCurrent(ports, each, forwarder));
  const needed = [...coming, ...found.flatMap((each) => findDeclaredForwarder(each) ?? [])].map(
    ({ name }) => name,
  );
  const previous = found.filter((each) => findDeclaredForwarder(each) === undefined);
  const result: ExistingForwarder[] = [];
  for (const each of [...previous, ...found.filter((one) => !previous.includes(one))]) {
    const aside = needed.includes(each.name) ? `${each.name}.${each.digest.slice(0, 8)}` : each.name;
    const name = findDeclaredForwarder(each)?.name ?? aside;
    if (name !== each.name)
      await engine.require(['rename', each.name, name], `container ${each.name} cannot be renamed`);
    result.push({ ...each, name });
  }
  return result;
}

function labelsOf({ labels, name }: AgentPortsGroup): AgentPortsGroup['labels'] {
  return { ...labels, [GROUP_LABEL]: name };
}

function digestOf(forwarder: AgentForwarder): string {
  return createHash('sha256').update(JSON.stringify(forwarder)).digest('hex').slice(0, 16);
}

async function forwardersOn(engine: Engine, ports: AgentPorts): Promise<readonly ExistingForwarder[]> {
  const filters = [...labelFilters(labelsOf(ports)), `--filter=label=${FORWARDER_LABEL}`];
  const listing = ['ps', '--all', ...filters, '--format', '{{.Names}}'];
  const names = (await engine.require(listing, 'the Docker engine does not answer')).split('\n');
  const fixed = '{{range .NetworkSettings.Networks}}{{with .IPAMConfig}}{{.IPv4Address}}{{end}}{{end}}';
  const bound = '{{range .HostConfig.PortBindings}}{{range .}}{{.HostIp}}{{end}}{{end}}';
  const format = `{{.State.Status}} ${valueOf(PORT_LABEL)} ${valueOf(FORWARDER_LABEL)} ${fixed} ${bound}`;
  const described = names
    .filter((name) => name !== '')
    .map(async (name) => {
      const [status, port, digest = '', address = '', only = ''] =
        (await engine.inspect(name, format))?.split(' ') ?? [];
      const at = { port: Number(port), ...(only === '' ? {} : { address: only }) };
      return { name, running: status === 'running', at, digest, address };
    });
  return Promise.all(described);
}

/**
 * Finds the highest free address of the subnet. Groups and the engine allocate from the bottom. An address
 * that the engine chose could be a VIP, or belong to a host that is down.
 */
async function freeAddress(engine: Engine, ports: AgentPorts, taken: readonly string[]): Promise<string> {
  const { network, subnet } = ports;
  const format = '{{range .Containers}}{{.IPv4Address}} {{end}}';
  const inUse = await engine.require(
    ['network', 'inspect', '--format', format, network],
    'the Docker engine does not answer',
  );
  const used = [...taken, ...inUse.split(/\/\d+\s+/)];
  const [start = '', prefix] = subnet.split('/');
  const first = start.split('.').reduce((number, part) => 256 * number + Number(part), 0);
  // The broadcast address ends the subnet, and the gateway follows its start.
  for (let number = first + 2 ** (32 - Number(prefix)) - 2; number > first + 1; number -= 1) {
    const address = [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join('.');
    if (!used.includes(address)) return address;
  }
  throw new AgentError(`subnet ${subnet} has no address left for a published port: choose a larger subnet`);
}

async function create(
  engine: Engine,
  ports: AgentPorts,
  forwarder: AgentForwarder,
  address: string,
): Promise<void> {
  const { name, at, port, innerPort, image, config } = forwarder;
  const labels = { ...labelsOf(ports), [FORWARDER_LABEL]: digestOf(forwarder), [PORT_LABEL]: String(port) };
  const failure = `${forwarder.title} cannot be published on ${at}`;
  // Any old forwarder with this name has been removed by now.
  if (await engine.has(name))
    throw new AgentError(`${failure}: a container named ${name} already exists; remove it`);
  const { code, stderr } = await engine.run([
    ...helperOptions(name, labels),
    ...[`--network=${ports.network}`, `--ip=${address}`, `--publish=${at}:${innerPort}/tcp`],
    ...[`--user=${NOBODY}`, '--read-only', '--tmpfs=/tmp:mode=1777'],
    '--sysctl=net.ipv4.ip_unprivileged_port_start=0',
    ...[`--env=CONFIG=${config}`, '--entrypoint=sh', image, '-c', RUN_HAPROXY],
  ]);
  if (code === 0) return awaitListening(engine, forwarder);
  const reason = await explainFailure(engine, forwarder, engineReason(stderr));
  await removeContainer(engine, name, 0);
  throw new AgentError(`${failure}: ${reason}`);
}

/** Explains why the engine did not start a forwarder, given the engine's own error message. */
async function explainFailure(
  engine: Engine,
  { name, port }: AgentForwarder,
  engineError: string,
): Promise<string> {
  // The engine opens the port only after it has created the container.
  if (!(await engine.has(name))) return engineError;
  const holder = await findContainerOn(engine, port);
  return holder === undefined
    ? `check that the engine's machine has this address, and that no program listens on the port (${engineError})`
    : `the port is taken by container ${holder}; stop that, or publish another port (${engineError})`;
}

async function findContainerOn(engine: Engine, port: number): Promise<string | undefined> {
  const { stdout } = await engine.run(['ps', '--format', '{{.Names}} {{.Ports}}']);
  return stdout
    .split('\n')
    .find((line) => line.includes(`:${port}->`))
    ?.split(' ')[0];
}

async function awaitListening(engine: Engine, { name, title, at, innerPort }: AgentForwarder): Promise<void> {
  // The kernel lists a port in hexadecimal, and a listening socket with the state 0A.
  const listening = `:${innerPort.toString(16).padStart(4, '0')} 0*:0000 0A`;
  const deadline = Date.now() + LISTEN_SECONDS * 1000;
  while ((await engine.exec(name, ['grep', '-qi', listening, '/proc/net/tcp'])).code !== 0) {
    const late = Date.now() > deadline ? `HAProxy does not listen after ${LISTEN_SECONDS} s` : undefined;
    const reason = (await engine.whyDown(name)) ?? late;
    if (reason !== undefined) {
      await removeContainer(engine, name, 0);
      throw new AgentError(`${title} cannot be published on ${at}: ${reason}`);
    }
    await pause(POLL_MILLISECONDS);
  }
}
