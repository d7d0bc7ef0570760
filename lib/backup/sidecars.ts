/** Adds the backup sidecar and backup agent to the hosts of a group. */
import { describeProgram } from '../core/model/hosts/components';
import { GroupSpec, HostSpec, mainServiceOf } from '../core/model/hosts/host';
import { programs } from '../core/model/hosts/image-needs';
import { readableFile } from '../core/model/hosts/server-service';
import { Command, SCRIPTS_DIRECTORY, ServiceSecret, ServiceSpec } from '../core/model/hosts/service';
import { isAdded, sidecarService } from '../core/model/hosts/sidecar';
import { portVariables, SidecarPorts, sidecarPorts } from '../core/model/hosts/sidecar-ports';
import { BACKUP_FORMAT, BACKUP_SIDECAR, USER_SEED } from '../core/model/product/backup';
import { ISecret } from '../core/model/secrets/secret';
import { listScripts } from '../core/node/archive';
import { SavedCluster } from '../core/savable';
import { BackupTarget } from './target';

/** The software of the backup sidecar's image. Its version is the minimum for restic. */
export const BACKUP_SOFTWARE = { kind: BACKUP_SIDECAR, version: '0.19' } as const;
const NODE = `${SCRIPTS_DIRECTORY}/backup-node`;
const AGENT = `${SCRIPTS_DIRECTORY}/backup-courier`;
const AUTHORITY = '/etc/backup/authority.pem';
/** Opening a repository takes restic 64 MiB, and its packs as much again. */
const SIDECAR_MIB = 128;

/** The checked options of a `Backup`. */
export interface SidecarSettings {
  readonly target: BackupTarget;
  /** Is recorded with each backup, as its origin. */
  readonly stack: string;
  /** Is 0 for sidecars that only read. */
  readonly everySeconds: number;
  readonly keep: number;
  readonly key: ISecret;
  /** Authenticates a sidecar and its server to each other. Also identifies this deployment's backups. */
  readonly link: ISecret;
}

/**
 * Gives each host of `group` a backup sidecar, which runs restic. Gives its servers a backup agent, which
 * talks to the sidecar.
 */
export function addBackupSidecars(
  group: GroupSpec,
  cluster: SavedCluster,
  settings: SidecarSettings,
): GroupSpec {
  const { userSeed: _, sidecarPort, ...declared } = cluster;
  const ports = sidecarPorts(sidecarPort);
  const home = `/var/lib/${cluster.product}/restore`;
  const link = { name: 'backup-link', secret: settings.link };
  const source = group.commandService ?? group.hosts[0]?.services[0]?.name;
  const sourceHosts = group.hosts.filter(({ services }) => services.some(({ name }) => name === source));
  const serviceOf = (service: ServiceSpec): ServiceSpec => {
    if (service.name === source)
      return withAgent(asSource(service, cluster, link, ports), home, cluster.program);
    return isAdded(service.name) || cluster.restoresOn === 'live' ? service : withAgent(service, home);
  };
  const hostOf = (host: HostSpec): HostSpec => {
    if (!sourceHosts.includes(host)) return host;
    const main = mainServiceOf(host);
    // The container and the data of a main service keep their names beside a second service.
    const services = host.services.map((each) => ({
      ...serviceOf(each),
      ...(each.name === main ? { isMain: true } : {}),
    }));
    const { product, file } = cluster;
    const facts = {
      group: group.name,
      product,
      file,
      rank: sourceHosts.indexOf(host),
      hosts: sourceHosts.length,
    };
    return { ...host, services: [...services, backupSidecar(facts, settings, link, ports)] };
  };
  return {
    ...group,
    hosts: group.hosts.map(hostOf),
    backup: { ...declared, keeper: [NODE], courier: [AGENT, home], staged: `${home}/staged` },
  };
}

/** Equips the source service, which hands the backup files to the sidecar. */
function asSource(
  service: ServiceSpec,
  { userSeed }: SavedCluster,
  link: ServiceSecret,
  ports: SidecarPorts,
): ServiceSpec {
  const seed =
    userSeed === undefined ? [] : [{ name: USER_SEED, secret: userSeed, onChange: 'none' } as const];
  return {
    ...service,
    environment: { ...service.environment, ...portVariables(ports, 'keeper') },
    secrets: [...service.secrets, link, ...seed],
  };
}

/** @param program answers the sidecar. A service without one only waits during a restore */
function withAgent(service: ServiceSpec, home: string, program: Command = ['-']): ServiceSpec {
  return {
    ...service,
    command: [AGENT, home, 'start', program.join(' '), ...service.command],
    imageNeeds: { ...service.imageNeeds, ...programs('bash') },
    operations: { ...service.operations, ready: [AGENT, home, 'ready', ...service.operations.ready] },
  };
}

function backupSidecar(
  facts: object,
  settings: SidecarSettings,
  link: ServiceSecret,
  ports: SidecarPorts,
): ServiceSpec {
  const { target, stack, everySeconds, keep, key } = settings;
  const { repositories, options, credentials, machineFolders, authority } = target;
  const variables = Object.fromEntries(Object.entries(credentials).map(([name, each]) => [name, each.name]));
  const trust = authority === undefined ? {} : { authority: AUTHORITY };
  const access = { repositories, options, variables, byRole: target.oss !== undefined, ...trust };
  const [folder = ''] = Object.keys(machineFolders);
  const file = { ...facts, stack, format: BACKUP_FORMAT, everySeconds, keep, folder, ...access };
  return sidecarService({
    name: BACKUP_SIDECAR,
    software: { ...BACKUP_SOFTWARE, label: 'restic', look: 'proxy', versionIsChecked: false },
    components: [describeProgram('restic', 'restic', 'version')],
    imageNeeds: programs('bash', 'python3', 'restic', 'setpriv'),
    command: [`${SCRIPTS_DIRECTORY}/run-as`, 'root', NODE, 'serve'],
    environment: portVariables(ports, 'keeper'),
    localPorts: [ports.keeper],
    // `DAC_OVERRIDE` is needed because a folder of the machine may belong to any user.
    capabilities: ['DAC_OVERRIDE', 'SETGID'],
    machineFolders,
    reservedMemoryMiB: SIDECAR_MIB,
    files: [
      readableFile('/etc/backup/settings.json', `${JSON.stringify(file, null, 2)}\n`, 'restart'),
      ...(authority === undefined ? [] : [readableFile(AUTHORITY, `${authority}\n`, 'restart')]),
    ],
    scripts: listScripts('backup'),
    secrets: [{ name: 'backup-key', secret: key }, ...Object.values(credentials)]
      .map((secret): ServiceSecret => ({ ...secret, onChange: 'restart' }))
      .concat(link),
    // An unreachable target must not stop a deploy. The shell ignores the options that a roll-out appends.
    ready: ['bash', '-c', 'test -e /run/brokers/started', 'ready'],
    reports: [{ command: [NODE, 'metrics'], everySeconds: 60 }],
  });
}
