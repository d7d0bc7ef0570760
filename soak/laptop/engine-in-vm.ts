import { ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { Machine, MachineNetwork } from '../../simulator/lib';
import { provideImages } from '../../test/e2e/support/test-images';
import { succeeding } from '../../test/e2e/support/first-project';
import { Laptop, NOBODY } from './laptop';

const RELAY = [process.execPath, join(ROOT, 'dist/soak/laptop/port-relay.js')];
/** Hides this machine's own engine, whose socket is in /run. */
const ISOLATE = 'mount -t tmpfs none /run && ip link set lo up && exec "$@"';

/**
 * An engine like that of Docker Desktop or Colima, with its own network and file system. The laptop has only
 * a loopback interface, and gets the engine's socket as a context, and its published ports. Needs root.
 */
export class EngineInVm {
  /** Boots the engine, and moves the later commands of `laptop` into their own network. */
  public static async start(network: MachineNetwork, laptop: Laptop): Promise<EngineInVm> {
    await provideImages();
    const props = { name: 'engine', address: network.addressAt(11), image: 'current-docker' } as const;
    const engine = new EngineInVm(await Machine.start(network, props));
    await eventually('the engine starts', 60, () => engine.machine.execOrThrow('docker info'));
    await engine.connect(laptop);
    return engine;
  }

  private readonly relays: ChildProcess[] = [];

  private constructor(public readonly machine: Machine) {}

  /** Copies images from the local Docker engine. */
  public async load(...images: readonly string[]): Promise<void> {
    const copy = 'docker save "$@" | docker exec --interactive "$0" docker load';
    await must('sh', '-c', copy, this.machine.container, ...images);
  }

  /** Stops forwarding. The machine is removed together with its network. */
  public disconnect(): void {
    for (const relay of this.relays) relay.kill();
  }

  private async connect(laptop: Laptop): Promise<void> {
    const pid = await must('docker', 'inspect', '--format={{.State.Pid}}', this.machine.container);
    const [link, socket] = [join(laptop.home, 'link.sock'), join(laptop.home, 'docker.sock')];
    const paths = [link, `/proc/${pid}/root/run/docker.sock`, socket];
    this.startRelay('nsenter', `--target=${pid}`, '--net', ...RELAY, 'engine', ...paths);
    const own = this.startRelay(
      'unshare',
      '--net',
      '--mount',
      'sh',
      '-c',
      ISOLATE,
      'sh',
      ...RELAY,
      'laptop',
      ...paths,
    );
    await eventually('both relays listen', 30, () =>
      Promise.resolve([link, socket].every(existsSync) || undefined),
    );
    laptop.launcher = [
      ...[await must('sh', '-c', 'command -v nsenter'), `--target=${own.pid}`, '--net', '--mount'],
      ...[`--setuid=${NOBODY}`, `--setgid=${NOBODY}`],
    ];
    const context = `docker context create vm --docker=host=unix://${socket} && docker context use vm`;
    await succeeding(laptop.run(laptop.home, context));
  }

  private startRelay(program: string, ...args: readonly string[]): ChildProcess {
    const relay = spawn(program, args, { stdio: ['pipe', 'inherit', 'inherit'] });
    this.relays.push(relay);
    return relay;
  }
}
