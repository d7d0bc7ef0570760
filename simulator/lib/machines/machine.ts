import { execFileSync } from 'node:child_process';
import { CommandResult, must, run } from '../../../scripts/command';
import { BootReport, readBootReport } from './boot-report';
import { copyInto } from './copy-into';
import { DataDisk } from './data-disk';
import { provideSystem } from './images';
import { MachineNetwork } from './network';

const SEED = '/var/lib/cloud/seed/nocloud';
const DISKS = '/usr/lib/simulator/disks';
const IMAGES = {
  plain: 'cdktf-brokers-simulator/machine:trixie',
  docker: 'cdktf-brokers-simulator/machine:trixie-docker',
  'current-docker': 'cdktf-brokers-simulator/machine:forky-docker',
  'old-docker': 'cdktf-brokers-simulator/machine:bookworm-docker',
  'rust-coreutils': 'cdktf-brokers-simulator/machine:trixie-rust',
} as const;
/** What the machine of the Docker engine must not get from here: modules, clock, hardware, limits. */
const KEPT_BACK = ['SYS_MODULE', 'SYS_TIME', 'SYS_RAWIO', 'SYS_RESOURCE'];

/**
 * Names a machine's system. `plain` is Debian's stable release. The others have their own package of Docker:
 * `docker` on that release, `current-docker` on testing, and `old-docker` on Debian 12.
 * `rust-coreutils` is `docker` with the coreutils and the sudo of current Ubuntu.
 */
export type MachineImage = keyof typeof IMAGES;

/** A machine to start. */
export interface MachineProps {
  /** Host name. */
  readonly name: string;
  /** Private address in the network's subnet. */
  readonly address: string;
  /** What the cloud would hand to the instance, to the byte. @default cloud-init does not run */
  readonly userData?: string | Buffer;
  /** @default 'plain' */
  readonly image?: MachineImage;
  /** Written before the first boot, as by `put`. @default none */
  readonly files?: Readonly<Record<string, string | Buffer>>;
  /** Boots again when its own system ends it, as `systemctl reboot` does. @default false */
  readonly reboots?: boolean;
  /** Keeps the images in memory: several machines then pull at once in a third of the time. @default false */
  readonly ramDisk?: boolean;
  /** A machine with another id is a new one to cloud-init. @default 'i-<name>' */
  readonly instanceId?: string;
  /** Attached before the machine boots. @default none */
  readonly disks?: readonly DataDisk[];
  /** Addresses by name, for names that a private DNS zone would have. @default none */
  readonly hosts?: Readonly<Record<string, string>>;
  /** Makes a script that is run as soon as the machine boots, at each boot, e.g. the rules of a firewall. @default none */
  readonly atBoot?: () => string;
  /** PEM of a certificate authority that the machine trusts beside the public ones. @default none */
  readonly authority?: string;
}

/**
 * A container that behaves like an ECS instance: systemd, cloud-init with the instance's own user data, a Docker engine of
 * its own, disks that come and go, power that can be cut. Not exercised: the choice of the AliYun datasource and its
 * metadata service, udev itself (its links below `/dev/disk` are there), and memory limits where the engine's kernel has
 * control groups of version 1.
 */
export class Machine {
  /** Creates and boots the machine. Use `waitForCloudInit` to wait until it is ready. */
  public static async start(network: MachineNetwork, props: MachineProps): Promise<Machine> {
    await provideSystem(props.image ?? 'plain');
    const machine = new Machine(network, props);
    await machine.create(network);
    for (const disk of props.disks ?? []) await machine.attach(disk);
    await machine.boot();
    return machine;
  }

  /**
   * The machine that an earlier process has made, as it is by now; a new one where there is none.
   * @param running whether it is to run: it does not when the engine was stopped since
   */
  public static async resume(
    network: MachineNetwork,
    props: MachineProps,
    running: boolean,
  ): Promise<Machine> {
    const machine = new Machine(network, props);
    const { code, stdout } = await run('docker', [
      'inspect',
      '--format={{.State.Running}}',
      machine.container,
    ]);
    if (code !== 0) return Machine.start(network, props);
    machine.running = stdout.trim() === 'true';
    machine.disks.push(...(props.disks ?? []));
    await machine.showDisks();
    if (running && !machine.running) {
      if (props.ramDisk === true) await must('docker', 'start', machine.holder);
      await machine.boot();
    }
    return machine;
  }

  /** By the place of their device; a place is not given again. */
  private readonly disks: (DataDisk | undefined)[] = [];
  private running = false;

  private constructor(
    private readonly network: MachineNetwork,
    private readonly props: MachineProps,
  ) {}

  /** Name of its container. */
  public get container(): string {
    return this.network.nameFor(this.props.name);
  }

  /** Whether its power is on. */
  public get isRunning(): boolean {
    return this.running;
  }

  public get name(): string {
    return this.props.name;
  }

  public get address(): string {
    return this.props.address;
  }

  /** Runs a shell script as root and never throws for its exit code. */
  public exec(script: string): Promise<CommandResult> {
    return run('docker', ['exec', this.container, 'sh', '-euc', script]);
  }

  /** Runs a shell script as root that must succeed and returns its standard output. */
  public async must(script: string): Promise<string> {
    const { code, stdout, output } = await this.exec(script);
    if (code !== 0) throw new Error(`${this.name}: ${script} failed:\n${output}`);
    return stdout.trim();
  }

  /** Shows a disk to the machine, now or at its next boot: `/dev/vdb` is the first. Returns its device. */
  public async attach(disk: DataDisk): Promise<string> {
    if (!this.disks.includes(disk)) this.disks.push(disk);
    const device = deviceName(this.disks.indexOf(disk));
    await this.showDisks();
    // One that has only begun to boot shows them itself before systemd starts, and can't be shown any until then.
    if (this.running)
      await this.must(
        'until grep -q systemd /proc/1/comm; do sleep 0.05; done; sh /usr/lib/simulator/disks.sh',
      );
    return `/dev/${device}`;
  }

  /** Takes a disk from the machine. Unlike in the cloud, what has it mounted can still use it. */
  public async detach(id: string): Promise<void> {
    const index = this.disks.findIndex((disk) => disk?.id === id);
    if (index === -1) return;
    this.disks[index] = undefined;
    await this.showDisks();
    const device = deviceName(index);
    if (this.running) await this.must(`rm -f /dev/${device}; find /dev/disk -lname '*/${device}' -delete`);
  }

  /**
   * Waits until cloud-init is through with this boot.
   * @throws Error with its log when it failed, or did not end in time
   */
  public async waitForCloudInit(seconds = 300): Promise<BootReport> {
    const { code, stdout } = await this.exec(
      `timeout ${seconds} cloud-init status --wait --format=json 2> /dev/null`,
    );
    // 2: done, but not without complaints.
    if (code !== 0 && code !== 2) {
      const reason = code === 124 ? `is not done after ${seconds} s` : 'failed';
      throw new Error(`cloud-init on ${this.name} ${reason}:\n${stdout}\n${await this.log()}`);
    }
    return readBootReport(stdout, await this.must('cloud-init analyze dump'), await this.startedAt());
  }

  /** The last lines of what cloud-init and the units of this boot said. */
  public async log(): Promise<string> {
    const { output } = await this.exec(
      'tail --lines=60 /var/log/cloud-init-output.log; journalctl --boot --priority=warning --no-pager --lines=40',
    );
    return output;
  }

  /** Cuts the power: every process ends at once. What the kernel has not written yet is written all the same. */
  public async powerOff(): Promise<void> {
    await must('docker', 'kill', '--signal=KILL', this.container);
    await must('docker', 'wait', this.container);
    this.running = false;
  }

  /** Ends in order, as a stop through the cloud's console does. */
  public async shutDown(): Promise<void> {
    await must('docker', 'stop', '--time=120', this.container);
    this.running = false;
  }

  /** Boots the machine again, with the file system, images, disks and instance id that it had. */
  public async boot(): Promise<void> {
    await must('docker', 'start', this.container);
    this.running = true;
    if (this.props.atBoot !== undefined) await this.must(this.props.atBoot());
  }

  /** Takes the machine away. Its data disks stay. */
  public async destroy(): Promise<void> {
    const holders = this.props.ramDisk === true ? [this.holder] : [];
    await must('docker', 'rm', '--force', '--volumes', this.container, ...holders);
    await must('docker', 'volume', 'rm', `${this.container}-docker`);
    this.running = false;
  }

  /** Gives the machine, which is off, a new system disk, whose first boot has other user data. Its data disks stay. */
  public async renew(userData: MachineProps['userData']): Promise<void> {
    await this.destroy();
    await this.create(this.network, userData);
    await this.showDisks();
  }

  /** Writes files by absolute path, readable by root; their folders are there. */
  public put(files: Readonly<Record<string, string | Buffer>>): Promise<void> {
    return copyInto(this.container, files);
  }

  /** Name of the container that keeps the volume in memory. */
  private get holder(): string {
    return `${this.container}-ram`;
  }

  private async showDisks(): Promise<void> {
    const lines = this.disks.flatMap((disk, index) =>
      disk === undefined
        ? []
        : [[deviceName(index), disk.loop.major, disk.loop.minor, disk.loop.device, disk.id].join(' ')],
    );
    if (this.disks.length > 0) await this.put({ [DISKS]: lines.map((line) => `${line}\n`).join('') });
  }

  private async create(network: MachineNetwork, userData = this.props.userData): Promise<void> {
    const { name, address, hosts = {} } = this.props;
    const image = IMAGES[this.props.image ?? 'plain'];
    const volume = `${this.container}-docker`;
    const memory = this.props.ramDisk === true;
    const options = memory ? ['--opt=type=tmpfs', '--opt=device=tmpfs'] : [];
    await must('docker', 'volume', 'create', ...network.labels, ...options, volume);
    if (memory) await this.hold(network, volume, image);
    await must(
      'docker',
      'create',
      ...network.labels,
      `--name=${this.container}`,
      `--hostname=${name}`,
      `--network=${network.name}`,
      `--ip=${address}`,
      ...Object.entries(hosts).map(([host, its]) => `--add-host=${host}:${its}`),
      // In a container, a reboot only ends the first process by a signal.
      `--restart=${this.props.reboots === true ? 'on-failure' : 'no'}`,
      '--cgroupns=private',
      '--cap-add=ALL',
      ...KEPT_BACK.map((capability) => `--cap-drop=${capability}`),
      '--security-opt=seccomp=unconfined',
      '--security-opt=apparmor=unconfined',
      '--security-opt=systempaths=unconfined',
      '--device-cgroup-rule=a *:* rwm',
      '--tmpfs=/run',
      '--tmpfs=/tmp',
      `--volume=${volume}:/var/lib/docker`, // overlays do not stack
      '--volume=/var/lib/containerd', // Docker 29 keeps its images there
      image,
    );
    await this.put({ ...trusted(this.props.authority), ...seed(this.props, userData), ...this.props.files });
  }

  // The engine drops a volume in memory with its last container, and this machine's power will be cut.
  private async hold(network: MachineNetwork, volume: string, image: string): Promise<void> {
    const mounts = ['--network=none', `--volume=${volume}:/held`, '--entrypoint=sleep'];
    await must(
      'docker',
      'run',
      '--detach',
      ...network.labels,
      `--name=${this.holder}`,
      ...mounts,
      image,
      'infinity',
    );
  }

  private async startedAt(): Promise<number> {
    return Date.parse(await must('docker', 'inspect', '--format={{.State.StartedAt}}', this.container));
  }
}

/** Returns the input files for cloud-init. */
function seed(
  { name, instanceId = `i-${name}` }: MachineProps,
  userData: MachineProps['userData'],
): Record<string, string | Buffer> {
  if (userData === undefined) return { '/etc/cloud/cloud-init.disabled': '' };
  return {
    [`${SEED}/meta-data`]: `instance-id: ${instanceId}\nlocal-hostname: ${name}\n`,
    [`${SEED}/user-data`]: userData,
  };
}

/** The file name under which OpenSSL looks up a CA certificate. */
function trusted(authority: string | undefined): Record<string, string> {
  if (authority === undefined) return {};
  const options = ['x509', '-noout', '-subject_hash'];
  const hash = execFileSync('openssl', options, { input: authority, encoding: 'utf8' }).trim();
  return { [`/etc/ssl/certs/${hash}.0`]: authority };
}

function deviceName(index: number): string {
  return `vd${String.fromCharCode('b'.charCodeAt(0) + index)}`;
}
