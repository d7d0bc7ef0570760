import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { eventually, must, run } from '../../../scripts/command';
import { load } from '../../../scripts/load';
import { Machine, MachineImage, MachineProps } from './machine';
import { MachineNetwork } from './network';

const USER = 'ops';
const FIRST_ADDRESS = 11;
const BOOT_SECONDS = 180;
const FILES = { key: 'key', knownHosts: 'known_hosts', config: 'config', record: 'servers.json' } as const;

/** The servers to start. */
export interface ServersOptions {
  /** @default 3 */
  readonly count?: number;
  /** The image of each machine, in order. @default 'docker' for any machine that is not listed */
  readonly images?: readonly MachineImage[];
  /** The folder for the SSH files and the record that `resume` reads. @default a new temporary folder */
  readonly folder?: string;
  /** Keeps the machines' images in memory. They are lost when the host's engine stops. @default true */
  readonly ramDisk?: boolean;
}

/** What a later process needs to find the servers. */
interface ServersRecord {
  readonly name: string;
  readonly subnet: string;
  readonly ramDisk: boolean;
  readonly images: MachineImage[];
}

/** Simulates a user's existing servers. Each runs an SSH server, and the user `ops` can use `sudo`. */
export class Servers {
  /**
   * Boots the machines at the addresses .11, .12 and so on. Resolves when each accepts SSH connections.
   * @param name of the network, as for `MachineNetwork.create`
   * @throws Error when the subnet is taken or a machine does not boot; nothing is left behind
   */
  public static async start(name: string, subnet: string, options: ServersOptions = {}): Promise<Servers> {
    const { count = 3, images = [], ramDisk = true } = options;
    const { provideSshClient } = await load<{ provideSshClient: () => Promise<void> }>('ssh-client');
    await provideSshClient();
    const network = await MachineNetwork.create(name, subnet);
    const folder = resolve(options.folder ?? mkdtempSync(join(tmpdir(), 'servers-')));
    const servers = new Servers(network, folder, { name, subnet, ramDisk, images: [] });
    try {
      await servers.writeClientFiles();
      const boots = Array.from({ length: count }, (_, index) => servers.add(images[index]));
      // Wait for all boots first. A machine that is still being created would be missed by the cleanup.
      await Promise.allSettled(boots);
      await Promise.all(boots);
    } catch (error) {
      await servers.remove();
      throw error;
    }
    return servers;
  }

  /**
   * Finds the servers that an earlier process started with `folder`, and boots those that are off.
   * @returns undefined when the folder has no record of servers, or one of their containers is gone
   */
  public static async resume(folder: string): Promise<Servers | undefined> {
    const file = join(folder, FILES.record);
    if (!existsSync(file)) return undefined;
    const record = JSON.parse(readFileSync(file, 'utf8')) as ServersRecord;
    const network = await MachineNetwork.find(record.name, record.subnet);
    if (network === undefined) return undefined;
    const servers = new Servers(network, resolve(folder), record);
    const all = record.images.map((image, index) => servers.propsOf(index, image));
    const containers = all.map(({ name }) => network.nameFor(name));
    if ((await run('docker', ['container', 'inspect', ...containers])).code !== 0) return undefined;
    servers.machines.push(...(await Promise.all(all.map((props) => Machine.resume(network, props, true)))));
    await Promise.all(servers.machines.map((machine) => servers.waitFor(machine)));
    return servers;
  }

  /** All machines, running or not, in the order of their addresses. */
  public readonly machines: Machine[] = [];

  private constructor(
    public readonly network: MachineNetwork,
    /** Contains the files `key`, `known_hosts` and `config`. */
    public readonly folder: string,
    private readonly record: ServersRecord,
  ) {}

  /** `ops@ADDRESS` of each machine. */
  public get logins(): string[] {
    return this.machines.map(loginOf);
  }

  /** The file for `ssh -F`. It sets the key and the known hosts, and uses nothing from `~/.ssh`. */
  public get sshConfig(): string {
    return this.path('config');
  }

  /** Boots one more machine at the next address, and adds its host key to `known_hosts`. */
  public async add(image: MachineImage = 'docker'): Promise<Machine> {
    const index = this.record.images.push(image) - 1;
    const hostKey = await newKey();
    const machine = await Machine.start(this.network, {
      ...this.propsOf(index, image),
      files: { '/etc/ssh/ssh_host_ed25519_key': hostKey.secret },
    });
    this.machines[index] = machine;
    await machine.execOrThrow(admit(await must('ssh-keygen', '-y', '-f', this.path('key'))));
    appendFileSync(this.path('knownHosts'), `${machine.address} ${hostKey.shown}\n`);
    await this.waitFor(machine);
    writeFileSync(this.path('record'), JSON.stringify(this.record));
    return machine;
  }

  /**
   * Waits until a machine accepts SSH connections, and its Docker answers if it has one.
   * @throws Error with SSH's last error, after three minutes
   */
  public async waitFor(machine: Machine): Promise<void> {
    const client = ['-F', this.sshConfig, '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=10'];
    const logIn = () =>
      must('ssh', ...client, loginOf(machine), '! command -v docker || sudo docker version');
    await eventually(`${machine.name} is ready`, BOOT_SECONDS, logIn, 300);
  }

  /** Removes the machines, the network and the files. The folder is kept if it contains other files. */
  public async remove(): Promise<void> {
    await this.network.remove();
    for (const file of Object.values(FILES)) rmSync(join(this.folder, file), { force: true });
    if (existsSync(this.folder) && readdirSync(this.folder).length === 0) rmdirSync(this.folder);
  }

  private path(file: keyof typeof FILES): string {
    return join(this.folder, FILES[file]);
  }

  private propsOf(index: number, image: MachineImage): MachineProps {
    return {
      name: `server-${index + 1}`,
      address: this.network.addressAt(FIRST_ADDRESS + index),
      image,
      ramDisk: this.record.ramDisk,
      reboots: true,
    };
  }

  private async writeClientFiles(): Promise<void> {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    writeFileSync(this.path('key'), (await newKey()).secret, { mode: 0o600 });
    writeFileSync(this.path('knownHosts'), '');
    const lines = [
      `IdentityFile "${this.path('key')}"`,
      'IdentitiesOnly yes',
      'IdentityAgent none',
      `UserKnownHostsFile "${this.path('knownHosts')}"`,
      'GlobalKnownHostsFile /dev/null',
      'StrictHostKeyChecking yes',
      '# Takes less processor time than the default.',
      'KexAlgorithms curve25519-sha256',
    ];
    writeFileSync(this.sshConfig, `${lines.join('\n')}\n`);
  }
}

function loginOf(machine: Machine): string {
  return `${USER}@${machine.address}`;
}

/** Returns the script that creates the user and authorises `publicKey`. */
function admit(publicKey: string): string {
  return `useradd --create-home --shell /bin/bash ${USER}
    install -d -m 700 /home/${USER}/.ssh
    echo '${publicKey}' > /home/${USER}/.ssh/authorized_keys
    chown -R ${USER}: /home/${USER}/.ssh
    echo '${USER} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/${USER}
    chmod 440 /etc/sudoers.d/${USER}`;
}

/** Generates a key pair in OpenSSH's format. */
async function newKey(): Promise<{ secret: string; shown: string }> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'simulator-'));
  const file = join(folder.path, 'key');
  await must('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'simulator', '-f', file);
  return { secret: readFileSync(file, 'utf8'), shown: readFileSync(`${file}.pub`, 'utf8').trim() };
}
