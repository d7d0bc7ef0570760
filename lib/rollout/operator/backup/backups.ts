/** Talks to the backup sidecars of a group. */
import { Command } from '../../../core/model/hosts/service';
import { GroupBackup, BACKUP_SIDECAR } from '../../../core/model/product/backup';
import { AgentError } from '../../agent/agent-error';
import { CommandResult, lastLine } from '../../agent/engine/engine';
import { explainUnknownHosts } from '../../agent/health/host-status';
import { parseAmounts } from '../../agent/service/server-progress';
import { describeAmounts } from '../../rules/amounts';
import { PlacedService, ReachedGroup } from '../reached-group';

/** Hundreds of GB may go over a slow link. The sidecar itself gives up on a silent server. */
export const TRANSFER_SECONDS = 86_400;
/** Exit code of a backup sidecar whose server leaves the backup to another host. */
const ANOTHER = 75;

/** One backup in a repository. */
export interface StoredBackup {
  readonly id: string;
  /** In seconds since 1970. */
  readonly time: number;
  readonly bytes: number;
  /** Whether the cluster that lists it has taken it. */
  readonly isOwn: boolean;
  readonly format: string;
  readonly product: string;
  /** `schedule`, `command`, `repair`, or `restore` for the safety backup before a restore. */
  readonly reason: string;
  /**
   * Id of the cluster, or `deployment:HASH` for one that had none.
   * Hosts of an earlier release report neither this nor the following properties.
   */
  readonly cluster?: string;
  readonly stack?: string;
  /** Whether this Terraform state has deployed that cluster, and so has its passwords. */
  readonly isOfThisState?: boolean;
  readonly counts?: Counts;
  /** Id of an earlier backup of its cluster with more than twice one of its counts. */
  readonly collapsedFrom?: string;
  /** Whether its cluster has taken no backup since another cluster restored its data and took over. */
  readonly isSuperseded?: boolean;
  /** What the restore after this safety backup took: `ID`, `GROUP/ID` or `file`. */
  readonly precedes?: string;
}

/** A backup that was just taken. */
export interface TakenBackup {
  readonly host: string;
  /** Is absent on a host of an earlier release, which does not read it back either. */
  readonly id?: string;
}

/** Counts, keyed by the plural name of what is counted. */
export type Counts = Readonly<Record<string, number>>;

/** Holds the counts and passwords that a backup sidecar stores beside a backup. */
export interface BackupRecord {
  /** Is absent where the backup was interrupted at its end. */
  readonly counts?: Counts;
  /** Whether clients were writing meanwhile. */
  readonly wasBusy?: boolean;
  /** Generated passwords, by the name of their secret on the hosts. */
  readonly passwords: Readonly<Record<string, string>>;
}

/** All that restic needs to open the backups. Holds secrets. */
export interface TargetAccess {
  readonly repositories: string;
  readonly options: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly key: string;
  /** CA certificates in PEM format. @default the public CAs */
  readonly authority?: string;
}

/** The backups of a running group. */
export class Backups {
  public readonly declared: GroupBackup;
  /** The sidecar that was last told to take or to stage a backup. */
  private copying: PlacedService | undefined;

  /** @throws AgentError for a group that no `Backup` saves */
  public constructor(private readonly group: ReachedGroup) {
    const { name, backup } = group.declared;
    if (backup === undefined)
      throw new AgentError(`${name} is not backed up. Add it to a Backup (backup in YAML), and deploy.`);
    this.declared = backup;
  }

  /** Lists the backups of the cluster `name`, the oldest first. */
  public async list(name: string): Promise<readonly StoredBackup[]> {
    return this.listBackupsVia(await this.anySidecar(), name);
  }

  /** Warns about hosts whose folder is missing the newest backup of `taker`. Does nothing for a bucket. */
  public async folderWarning(taker: string): Promise<string | undefined> {
    const { name, hosts } = this.group.declared;
    const declared = hosts.flatMap(({ services }) => services).find((each) => each.name === BACKUP_SIDECAR);
    if (Object.keys(declared?.settings.volumes ?? {}).length === 0) return undefined;
    const views = await Promise.all(
      (await this.sidecars()).map(async (sidecar) => ({
        host: sidecar.host,
        ids: (await this.listBackupsVia(sidecar, name).catch(() => [])).map(({ id }) => id),
      })),
    );
    const newest = views.find(({ host }) => host === taker)?.ids.at(-1);
    const missing = views.filter(({ ids }) => newest !== undefined && !ids.includes(newest));
    if (missing.length === 0) return undefined;
    return (
      `a restore may fail, because this backup is missing on ${missing.map(({ host }) => host).join(', ')}. ` +
      'Mount the same share at the backup folder on all machines, or use Backup.s3 (backup.to.kind: s3 in YAML).'
    );
  }

  private async listBackupsVia(sidecar: PlacedService, name: string): Promise<readonly StoredBackup[]> {
    const lines = (await answerOf(sidecar, [...this.declared.keeper, 'list', name])).split('\n');
    // A platform may cut off the beginning of a long answer.
    return lines.filter((line) => line.startsWith('{"id"')).map((line) => JSON.parse(line) as StoredBackup);
  }

  /**
   * Takes a backup on the first host that can. Prefers hosts that know the cluster id.
   * @param precedes see `StoredBackup`
   * @throws AgentError when the target rejects it, and with each host's reason when none can
   */
  public async take(reason: 'command' | 'restore' | 'repair', precedes?: string): Promise<TakenBackup> {
    const sidecars = await this.pauseSchedules();
    const reasons: string[] = [];
    for (const sidecar of [...sidecars].sort((one, other) => Number(!one.cluster) - Number(!other.cluster))) {
      const source = precedes === undefined || sidecar.cluster === undefined ? [] : [precedes];
      this.copying = sidecar;
      const { code, stdout, stderr } = await run(sidecar, [
        ...this.declared.keeper,
        'take',
        reason,
        ...source,
      ]);
      if (code === 0) return { host: sidecar.host, ...(stdout.trim() === '' ? {} : { id: stdout.trim() }) };
      if (code !== ANOTHER) throw new AgentError(`${sidecar.host}: ${lastLine(stderr)}`);
      reasons.push(`  ${sidecar.host}: ${lastLine(stderr)}`);
    }
    throw new AgentError(
      [`no host of ${this.group.declared.name} can take a backup:`, ...reasons].join('\n'),
    );
  }

  /** Changes the repository from one sidecar while the others wait. @throws AgentError with its reason */
  public async change(...args: readonly string[]): Promise<void> {
    const sidecar = (await this.pauseSchedules()).find(({ cluster }) => cluster !== undefined);
    const { name, stack } = this.group.declared;
    if (sidecar === undefined)
      throw new AgentError(
        `the hosts of ${name} run an earlier release. Deploy first: npx cdktf deploy ${stack}`,
      );
    await answerOf(sidecar, [...this.declared.keeper, ...args]);
  }

  /** Runs an action in all sidecars that run. One that misses it catches up by its schedule. */
  public async runInAll(...args: readonly string[]): Promise<void> {
    await Promise.all(
      (await this.sidecars()).map((sidecar) => run(sidecar, [...this.declared.keeper, ...args])),
    );
  }

  /** Pauses the schedule. `cluster` is empty where the id is unknown, and absent for an earlier release. */
  private async pauseSchedules(): Promise<readonly (PlacedService & { readonly cluster?: string })[]> {
    return Promise.all(
      (await this.sidecars()).map(async (sidecar) => {
        const answer = await answerOf(sidecar, [...this.declared.keeper, 'yield']);
        return { ...sidecar, ...(JSON.parse(answer || '{}') as { readonly cluster?: string }) };
      }),
    );
  }

  /** Makes the backup sidecar of `host` pass backup `id` of the cluster `name` to its server. */
  public async stage(host: string, name: string, id: string): Promise<void> {
    const service = await this.group.findRunningService(BACKUP_SIDECAR, (each) => each === host);
    this.copying = { host, service };
    await answerOf(this.copying, [...this.declared.keeper, 'stage', name, id]);
  }

  /** Says how far `take` or `stage` is. Returns an empty string if the sidecar does not say. */
  public async describeProgress(): Promise<string> {
    const { copying } = this;
    if (copying === undefined) return '';
    const { engine, container } = copying.service;
    const { stdout } = await engine.exec(container, [...this.declared.keeper, 'progress']);
    return describeAmounts(parseAmounts(copying.host, stdout));
  }

  public async access(): Promise<TargetAccess> {
    return JSON.parse(
      await answerOf(await this.anySidecar(), [...this.declared.keeper, 'access']),
    ) as TargetAccess;
  }

  /** Reads the record of a backup, with the passwords that have these `names`. */
  public async record(of: {
    readonly group: string;
    readonly id: string;
    readonly names: readonly string[];
  }): Promise<BackupRecord> {
    const args = [...this.declared.keeper, 'record', of.group, of.id, ...of.names];
    return JSON.parse(await answerOf(await this.anySidecar(), args)) as BackupRecord;
  }

  /** Counts on a server what a backup would save. @param args see `ProductBackup.program` */
  public async count(server: PlacedService, ...args: readonly string[]): Promise<Counts> {
    const lines = await answerOf(server, [...this.declared.program, 'count', ...args]);
    return Object.fromEntries(
      [...lines.matchAll(/^(\d+) (?!writes$)(.+)/gm)].map(([, count, what = '']) => [what, Number(count)]),
    );
  }

  private all(): readonly PlacedService[] {
    return this.group.services.filter(({ service }) => service.name === BACKUP_SIDECAR);
  }

  /** Lists the running backup sidecars. @throws AgentError when there is none */
  private async sidecars(): Promise<readonly [PlacedService, ...PlacedService[]]> {
    const all = this.all();
    const reasons = await Promise.all(all.map(({ service }) => service.whyDown()));
    const [first, ...others] = all.filter((_, index) => reasons[index] === undefined);
    if (first !== undefined) return [first, ...others];
    const unknown = explainUnknownHosts(this.group.hosts.gone);
    if (unknown.length > 0) throw new AgentError(unknown.join('\n'));
    const { name, stack } = this.group.declared;
    throw new AgentError(
      `The ${BACKUP_SIDECAR} service is not running on any host of ${name}. To start it: npx cdktf deploy ${stack}`,
    );
  }

  private async anySidecar(): Promise<PlacedService> {
    return (await this.sidecars())[0];
  }
}

function run({ service: { engine, container } }: PlacedService, command: Command): Promise<CommandResult> {
  return engine.execSecret(container, command, TRANSFER_SECONDS);
}

/** Runs a command that may move much data, and returns its output. @throws AgentError with its last line */
export async function answerOf(placed: PlacedService, command: Command): Promise<string> {
  const { code, stdout, stderr } = await run(placed, command);
  if (code !== 0) throw new AgentError(`${placed.host}: ${lastLine(stderr) || `exit code ${code}`}`);
  return stdout.trim();
}
