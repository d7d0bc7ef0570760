import { must } from '../../../scripts/command';
import { DataDisk, Machine, MachineImage, Servers } from '../../../simulator/lib';
import { RunningServer, Wanted } from './row';
import { ISite, PublicText, Restart } from './site';

const DATA = '/var/lib/brokers/data';
const FLOATING_ADDRESS = 50;
const CONTAINERS = "docker ps --all --format '{{.Names}}'";
/**
 * Paths that remain after a destroy: the data, and the key for sealing, which all deployments share and which
 * stays in memory until a reboot.
 */
const KEPT = ['/var/lib/brokers', DATA, '/run/brokers-agent', '/run/brokers-agent/key'];
/** A script that lists everything else that a deploy could leave on a machine. */
const INVENTORY = `${CONTAINERS}
  docker images --all --format 'image {{.Repository}} {{.ID}}'
  docker volume ls --quiet
  systemctl list-units --all --plain --no-legend 'local.*' '*brokers*'
  ip -oneline -4 address | awk '{ print $4 }'
  find /etc /opt /usr/local ~root /home /tmp /var/tmp
  find /run /var/lib -maxdepth 2 -path '*brokers*' ${KEPT.map((path) => `! -path ${path}`).join(' ')}`;

/** The test site for a product on three simulated servers. */
export class ServersSite implements ISite {
  public static async start(
    name: string,
    subnet: string,
    images: readonly MachineImage[],
    front?: Wanted['front'],
  ): Promise<ServersSite> {
    const servers = await Servers.start(`e2e-servers-${name}`, subnet, { images });
    return new ServersSite(servers, name, await linesOf(servers, INVENTORY), front);
  }

  public readonly place: Required<Omit<ISite['place'], 'series'>>;

  private constructor(
    public readonly servers: Servers,
    name: string,
    /** The inventory of each machine before the deploy. */
    private readonly bare: readonly (readonly string[])[],
    front: Wanted['front'] = { floatingAddress: servers.network.addressAt(FLOATING_ADDRESS) },
  ) {
    const { logins: machines, sshConfig, network } = servers;
    this.place = {
      // A deployment removes all containers with its prefix, so the machines use a different one.
      prefix: `e2e-ssh-${name}`,
      subnet: network.subnet,
      servers: { machines, sshConfig },
      front,
    };
  }

  public async serverOf(name: string): Promise<RunningServer> {
    const { machine, container } = await this.find(name);
    return {
      address: machine.address,
      exec: (...words) => must('docker', 'exec', machine.container, 'docker', 'exec', container, ...words),
    };
  }

  public async stop(name: string): Promise<unknown> {
    const { machine, container } = await this.find(name);
    return machine.execOrThrow(`systemctl stop ${container}.service`);
  }

  /** Asks the systemd units, because each start creates a new container. */
  public restartsOf(names: readonly string[]): Promise<Restart[]> {
    return Promise.all(
      names.map(async (name) => {
        const { machine, container } = await this.find(name);
        const timeOf = async (property: string): Promise<number> =>
          Date.parse(
            await machine.execOrThrow(
              `systemctl show --timestamp=us+utc -P ${property} ${container}.service`,
            ),
          );
        return {
          stoppedAt: await timeOf('ActiveExitTimestamp'),
          startedAt: await timeOf('ActiveEnterTimestamp'),
        };
      }),
    );
  }

  public async publicTexts(_: readonly string[], commandLines: string): Promise<readonly PublicText[]> {
    const own = `local.${this.place.prefix}-`;
    const places = [
      // sudo logs every command, including those that end too quickly to be seen in the process list.
      { place: 'log of sudo', script: 'journalctl --all --identifier=sudo', sign: 'COMMAND=' },
      { place: 'journals', script: 'journalctl --all --output=export', sign: `_SYSTEMD_UNIT=${own}` },
      { place: 'docker inspect', script: `${CONTAINERS} | xargs -r docker inspect`, sign: '"Env"' },
      {
        // A health check passes the password to `valkey-cli` in a variable, as docs/security.md says.
        place: 'lasting processes with their variables',
        script: "ps axeww -o etimes=,args= | awk '$1 >= 10'",
        sign: own,
      },
      {
        place: 'files that any user can read',
        script: `runuser -u nobody -- grep -rsah '' /etc/systemd/system /etc/brokers /opt/brokers /tmp || :`,
        sign: own,
      },
    ];
    const read = places.map(async ({ script, ...others }) => ({
      ...others,
      text: (await linesOf(this.servers, script)).flat().join('\n'),
    }));
    return [
      ...(await Promise.all(read)),
      { place: 'process list of the deployer', text: commandLines, sign: this.servers.sshConfig },
      { place: 'process lists of the machines', text: commandLines, sign: 'ops@notty' },
    ];
  }

  public async leftovers(): Promise<readonly string[]> {
    return (await linesOf(this.servers, INVENTORY))
      .flatMap((lines, index) => lines.filter((line) => this.bare[index]?.includes(line) !== true))
      .flatMap((line) => [line, ...namesOf(line)]);
  }

  public async withData(): Promise<readonly string[]> {
    const script = `find ${DATA} -mindepth 5 -type f -size +0 -printf '%P\\n' | cut -d / -f 1-3 | tr / . | uniq`;
    return (await linesOf(this.servers, script)).flat().flatMap(namesOf);
  }

  /** Mounts one file system at `path` on all servers, which is possible because they have one kernel. */
  public async mountShare(path: string): Promise<void> {
    const disk = await DataDisk.create(this.servers.network, 'share', 64);
    for (const [index, machine] of this.servers.machines.entries()) {
      const device = await machine.attach(disk);
      if (index === 0) await machine.execOrThrow(`mkfs.ext4 -q ${device}`);
      const fstab = `echo '${device} ${path} ext4 defaults 0 0' >>/etc/fstab`;
      await machine.execOrThrow(`${fstab}; mkdir -p ${path}; mount ${path}`);
    }
  }

  public remove(): Promise<void> {
    return this.servers.remove();
  }

  private async find(name: string): Promise<{ machine: Machine; container: string }> {
    for (const machine of this.servers.machines) {
      const container = (await machine.execOrThrow(CONTAINERS))
        .split('\n')
        .find((each) => namesOf(each).includes(name));
      if (container !== undefined) return { machine, container };
    }
    throw new Error(`no machine runs ${name}`);
  }
}

/** Lists the names that a contract row may use for the container `local.HOST.SERVICE`. */
function namesOf(container: string): string[] {
  const [, host, service] = /^local\.([\w-]+)\.([\w-]+)$/.exec(container) ?? [];
  return host === undefined ? [] : [host, `${host}-${service}`];
}

/** Runs a script on each machine. */
function linesOf({ machines }: Servers, script: string): Promise<string[][]> {
  return Promise.all(machines.map(async (machine) => (await machine.execOrThrow(script)).split('\n')));
}
