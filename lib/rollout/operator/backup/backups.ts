/** Talks to the backup sidecars of a group. */
import { GroupBackup, BACKUP_SIDECAR } from '../../../core/model/product/backup';
import { AgentError, problemOf } from '../../agent/agent-error';
import { compareBackupFolders, findMachineFolder } from '../../agent/backup/backup-folder';
import { lastLine } from '../../agent/engine/engine';
import { QUERY_IO } from '../../agent/process/console';
import { execScript } from '../../agent/service/own-scripts';
import { downloadBackup } from './backup-download';
import { distinctListings, hasBackup, Listing, mergeListings } from './separate-repositories';
import { explainUnknownHosts } from '../../agent/health/host-status';
import { parseAmounts } from '../../agent/service/server-progress';
import { describeAmounts } from '../../rules/amounts';
import { PlacedService, ReachedGroup } from '../reached-group';
import { answerOf, run } from './sidecar-command';
import { Counts, StoredBackup } from './stored-backup';

/** Exit code of a backup sidecar whose server leaves the backup to another host. */
const ANOTHER = 75;

/** A backup that was just taken. */
export interface TakenBackup {
  readonly host: string;
  readonly id: string;
}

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

  /** Lists the backups of the cluster `name` in the repositories of all hosts, the oldest first. */
  public async list(name: string): Promise<readonly StoredBackup[]> {
    if (!this.hasFolder) return this.listBackupsVia(await this.anySidecar(), name);
    const problems: string[] = [];
    const listings = await this.listEach(name, problems);
    const asked = listings.map(({ sidecar }) => sidecar.host);
    const others = this.group.declared.hosts.filter(
      (host) => !asked.includes(host.name) && host.services.some((each) => each.name === BACKUP_SIDECAR),
    );
    if (others.length > 0)
      QUERY_IO.print(
        `${name}: WARNING: cannot read the backup folder of ${others.map((host) => host.name).join(', ')}. ` +
          'If the machines do not share that folder, it has backups that are not listed.',
      );
    for (const problem of problems) QUERY_IO.print(`  ${problem}`);
    return mergeListings(listings);
  }

  /** Says how the backup folders of the hosts differ. Returns undefined if they do not, and for a bucket. */
  public folderWarning(): Promise<string | undefined> {
    return compareBackupFolders(this.group.declared, this.all());
  }

  /** Whether the target is a folder on several machines, each of which may have its own repository. */
  private get hasFolder(): boolean {
    return this.all().some(({ service }) => findMachineFolder(service) !== undefined);
  }

  /** Leaves out the sidecars that fail, and adds their errors to `problems`. @throws AgentError if all do */
  private async listEach(name: string, problems: string[] = []): Promise<readonly Listing[]> {
    const listings = await Promise.all(
      (await this.sidecars()).map(async (sidecar) => {
        try {
          return [{ sidecar, backups: await this.listBackupsVia(sidecar, name) }];
        } catch (error) {
          problems.push(problemOf(error));
          return [];
        }
      }),
    );
    if (problems.length === listings.length) throw new AgentError(problems.sort().join('\n'));
    return listings.flat();
  }

  /** Finds a sidecar whose repository has a backup. @throws AgentError when none has */
  private async findHolder(name: string, id: string, preferred?: string): Promise<PlacedService> {
    const holders = (await this.listEach(name)).filter((each) => hasBackup(each, id));
    const holder = holders.find(({ sidecar }) => sidecar.host === preferred) ?? holders[0];
    if (holder !== undefined) return holder.sidecar;
    throw new AgentError(`No running host has the backup ${id} of ${name} in its backup folder.`);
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
    const source = precedes === undefined ? [] : [precedes];
    const reasons: string[] = [];
    for (const sidecar of sidecars.toSorted((one, other) => Number(!one.cluster) - Number(!other.cluster))) {
      this.copying = sidecar;
      const { code, stdout, stderr } = await run(sidecar, [
        ...this.declared.keeper,
        'take',
        reason,
        ...source,
      ]);
      if (code === 0) return { host: sidecar.host, id: stdout.trim() };
      if (code !== ANOTHER) throw new AgentError(`${sidecar.host}: ${lastLine(stderr)}`);
      reasons.push(`  ${sidecar.host}: ${lastLine(stderr)}`);
    }
    throw new AgentError(
      [`no host of ${this.group.declared.name} can take a backup:`, ...reasons].join('\n'),
    );
  }

  /** Changes each repository from one sidecar while the others wait. @throws AgentError with its reason */
  public async change(...args: readonly string[]): Promise<void> {
    await this.pauseSchedules();
    const listings = this.hasFolder ? await this.listEach(this.group.declared.name) : [];
    const sidecars = this.hasFolder
      ? distinctListings(listings).map(({ sidecar }) => sidecar)
      : [await this.anySidecar()];
    for (const sidecar of sidecars) await answerOf(sidecar, [...this.declared.keeper, ...args]);
  }

  /** Deletes backups from the repositories that have them. @throws AgentError as `change` does */
  public async delete(ids: readonly string[]): Promise<void> {
    if (!this.hasFolder) return this.change('delete', ...ids);
    await this.pauseSchedules();
    for (const listing of distinctListings(await this.listEach(this.group.declared.name))) {
      const held = ids.filter((id) => hasBackup(listing, id));
      if (held.length > 0) await answerOf(listing.sidecar, [...this.declared.keeper, 'delete', ...held]);
    }
  }

  /** Runs an action in all sidecars that run. One that misses it catches up by its schedule. */
  public async runInAll(...args: readonly string[]): Promise<void> {
    await Promise.all(
      (await this.sidecars()).map((sidecar) => run(sidecar, [...this.declared.keeper, ...args])),
    );
  }

  /** Pauses the schedule. `cluster` is empty where the id is unknown. */
  private async pauseSchedules(): Promise<readonly (PlacedService & { readonly cluster: string })[]> {
    return Promise.all(
      (await this.sidecars()).map(async (sidecar) => {
        const answer = await answerOf(sidecar, [...this.declared.keeper, 'yield']);
        return { ...sidecar, ...(JSON.parse(answer) as { readonly cluster: string }) };
      }),
    );
  }

  /** Makes the backup sidecar of `host` pass backup `id` of the cluster `name` to its server. */
  public async stage(host: string, name: string, id: string): Promise<void> {
    const service = await this.group.findRunningService(BACKUP_SIDECAR, (each) => each === host);
    this.copying = { host, service };
    await answerOf(this.copying, [...this.declared.keeper, 'stage', name, id]);
  }

  /**
   * Copies backup `id` of the cluster `name` from a folder of the machines to this computer.
   * @param receiver a host that needs no copy if its own sidecar can read the backup
   * @returns undefined if no copy is needed, and for any other target
   */
  public async download(name: string, id: string, receiver?: string): Promise<Buffer | undefined> {
    if (!this.hasFolder) return undefined;
    const holder = await this.findHolder(name, id, receiver);
    if (holder.host === receiver) return undefined;
    const repository = `${findMachineFolder(holder.service)?.inSidecar}/${name}`;
    return downloadBackup(holder, { repository, id, file: this.declared.file });
  }

  /** Says how far `take` or `stage` is. Returns an empty string if the sidecar does not say. */
  public async describeProgress(): Promise<string> {
    const { copying } = this;
    if (copying === undefined) return '';
    const { stdout } = await execScript(copying.service, [...this.declared.keeper, 'progress']);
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
    const sidecar = await (this.hasFolder ? this.findHolder(of.group, of.id) : this.anySidecar());
    return JSON.parse(await answerOf(sidecar, args)) as BackupRecord;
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
