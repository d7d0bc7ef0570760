import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { StoredBackup } from '../../../lib/rollout/operator/backup/stored-backup';
import { must, run } from '../../../scripts/command';
import { SavedOutputs, SavedSettings } from '../apps/saved';
import { Deployment } from '../support/deployment';

/** A deployment of the app `saved`, with helpers for the backup and restore commands. */
export class Saved extends Deployment<SavedSettings> {
  /** Creates a folder for `Backup.folder`. */
  public static folder(): string {
    return mkdtempSync(join(tmpdir(), 'brokers-backups-'));
  }

  public readonly group: string;

  public constructor(private readonly first: SavedSettings) {
    super(first, 'saved');
    this.group = `${first.prefix}-${first.name}`;
  }

  public access(): Promise<SavedOutputs> {
    return this.outputs<SavedOutputs>();
  }

  /** Runs a `cdktf-brokers` command and expects it to succeed. `GROUP` stands for the cluster's name. */
  public type(line: string, ...more: readonly string[]): Promise<string> {
    return this.succeeds(...this.wordsOf(line), ...more);
  }

  /** Like `type`, but expects a failure. */
  public refusal(line: string, ...more: readonly string[]): Promise<string> {
    return this.fails(...this.wordsOf(line), ...more);
  }

  public backups(): Promise<readonly StoredBackup[]> {
    return backupsOf(this);
  }

  /** Returns the start time of each container. */
  public async starts(): Promise<string> {
    const names = await must('docker', 'ps', '--format={{.Names}}', `--filter=name=^${this.group}-`);
    return must('docker', 'inspect', '--format={{.Name}} {{.State.StartedAt}}', ...names.split('\n').sort());
  }

  /**
   * Destroys the cluster and its state, then deploys a cluster with another name that has only the backup
   * key.
   * @param changes how the new cluster differs
   */
  public async successor(changes: Partial<SavedSettings> = {}): Promise<Saved> {
    const key = (await this.brokers('backup', 'key')).stdout.trim();
    await this.remove();
    const next = new Saved({ ...this.first, name: 'new', hasKey: true, ...changes });
    next.environment = { ...this.environment, TF_VAR_backup_key: key };
    await next.mustApply();
    return next;
  }

  /**
   * Expects none of `secrets` in the command output, the synthesised stack, or the hosts' logs and process
   * lists.
   */
  public async expectUntold(...secrets: readonly string[]): Promise<void> {
    const names = (await must('docker', 'ps', '--format={{.Names}}', `--filter=name=^${this.group}-`)).split(
      '\n',
    );
    const texts = [
      this.transcript,
      readFileSync(join(this.directory, 'cdktf.out/stacks/local/cdk.tf.json'), 'utf8'),
    ];
    for (const name of names)
      for (const words of [
        ['logs', name],
        ['top', name, '-wweo', 'pid,args'],
      ])
        texts.push((await run('docker', words)).output);
    expect(secrets.filter((secret) => texts.some((text) => text.includes(secret)))).toEqual([]);
  }

  private wordsOf(line: string): readonly string[] {
    return line.split(' ').map((word) => (word === 'GROUP' ? this.group : word));
  }
}

/** Lists the backups of the only cluster of a deployment. */
export async function backupsOf(deployment: Pick<Deployment, 'succeeds'>): Promise<readonly StoredBackup[]> {
  const listed = await deployment.succeeds('backup', 'list', '--json');
  return (JSON.parse(listed) as { backups: StoredBackup[] }).backups;
}

/** Deletes the Terraform state of a deployment, the files next to it, and `cdktf.out`. */
export function loseState({ directory }: { readonly directory: string }): void {
  for (const name of readdirSync(directory).filter((each) => /^terraform\.|^cdktf\.out$/.test(each)))
    rmSync(join(directory, name), { recursive: true });
}
