import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Whether a plan has changes. */
export type PlanResult = 'empty' | 'changes';

/** A folder with a configuration without providers, which the real Terraform plans and applies. */
export class TerraformFolder {
  public readonly directory = mkdtempSync(join(tmpdir(), 'brokers-terraform-'));

  /** Writes `configuration` as cdktf does, and runs `terraform init`. */
  public write(configuration: object): void {
    writeFileSync(join(this.directory, 'main.tf.json'), JSON.stringify(configuration, null, 2));
    this.run('init');
  }

  public plan(): PlanResult {
    return this.run('plan', '-detailed-exitcode') === 2 ? 'changes' : 'empty';
  }

  /** Returns what a plan prints. */
  public printPlan(): string {
    return this.text('plan', '-no-color');
  }

  public apply(...options: readonly string[]): void {
    this.run('apply', '-auto-approve', ...options);
  }

  /** The output `name`. */
  public output(name: string): unknown {
    return JSON.parse(this.text('output', '-json', name));
  }

  public import(address: string, id: string): void {
    this.run('import', address, id);
  }

  /** Lists the resources of the state. */
  public addresses(): readonly string[] {
    return this.text('state', 'list').trim().split('\n');
  }

  public remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  private run(command: string, ...args: readonly string[]): number {
    const { status, stderr } = this.terraform(command, '-no-color', ...args);
    if (status !== 0 && !(command === 'plan' && status === 2))
      throw new Error(`terraform ${command}: ${stderr}`);
    return status;
  }

  private text(...args: readonly string[]): string {
    const { status, stdout, stderr } = this.terraform(...args);
    if (status !== 0) throw new Error(`terraform ${args.join(' ')}: ${stderr}`);
    return stdout;
  }

  private terraform(...args: readonly string[]): {
    readonly status: number;
    readonly stdout: string;
    readonly stderr: string;
  } {
    const { status, stdout, stderr } = spawnSync(
      process.env['TERRAFORM_BINARY_NAME'] ?? 'terraform',
      [`-chdir=${this.directory}`, ...args],
      {
        encoding: 'utf8',
        env: { TF_CLI_CONFIG_FILE: '/dev/null', ...process.env, CHECKPOINT_DISABLE: '1' },
      },
    );
    return { status: status ?? -1, stdout, stderr };
  }
}
