/** Runs Terraform on a synthesised stack, for the commands that need its state. */
import { copyFileSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { LOCK_FILE } from '../providers/locked-versions';
import { assertWholeState, findPreparedFolder } from './stack-state';
import { runTerraform, streamTerraform } from './terraform-process';

/** A synthesised stack. */
interface StackFolder {
  readonly directory: string;
}

/** Terraform in the folder of one stack. */
export class Terraform {
  /** Takes the folder that a deploy has prepared, since a new one needs a download of the providers. */
  public static async forState(stack: StackFolder): Promise<Terraform> {
    assertWholeState(stack.directory);
    const prepared = findPreparedFolder(stack.directory);
    return prepared === undefined ? Terraform.initialise(stack.directory) : new Terraform(prepared);
  }

  /** Works in the stack's own folder, with the providers and the backend that a deploy has prepared. */
  public static async withProvidersOfDeploy(stack: StackFolder): Promise<Terraform> {
    assertWholeState(stack.directory);
    const prepared = findPreparedFolder(stack.directory);
    if (prepared === undefined || prepared === resolve(stack.directory))
      return Terraform.initialise(stack.directory);
    const lock = join(prepared, LOCK_FILE);
    if (existsSync(lock)) copyFileSync(lock, join(stack.directory, LOCK_FILE));
    // Terraform records downloaded modules by paths that begin with this name.
    const link = join(stack.directory, '.terraform');
    if (!existsSync(link)) symlinkSync(join(prepared, '.terraform'), link, 'junction');
    const terraform = new Terraform(stack.directory, { TF_DATA_DIR: '.terraform' });
    await terraform.installExternalProvider();
    return terraform;
  }

  /** @param variables more variables of its process */
  public static async initialise(
    directory: string,
    variables: Readonly<Record<string, string>> = {},
  ): Promise<Terraform> {
    const terraform = new Terraform(directory, variables);
    await terraform.run(['init']);
    return terraform;
  }

  private constructor(
    public readonly directory: string,
    private readonly variables: Readonly<Record<string, string>> = {},
  ) {}

  /** Installs `hashicorp/external` if the stack needs it, and the last deploy from this folder did not. */
  public async installExternalProvider(): Promise<void> {
    const lock = join(this.directory, LOCK_FILE);
    const isLocked = existsSync(lock) && /\/external" \{\s+version/.test(readFileSync(lock, 'utf8'));
    if (!isLocked && requiresExternalProvider(this.directory)) await this.run(['init', '-backend=false']);
  }

  /** Passes on each line of its output, and resolves to its exit code. */
  public async stream(
    args: readonly string[],
    variables: Readonly<Record<string, string>>,
    onLine: (line: string) => void,
  ): Promise<number> {
    return streamTerraform(this.directory, args, { ...this.variables, ...variables }, onLine);
  }

  /** Resolves to its output. @throws Error with its error output */
  public async run(args: readonly string[], input = ''): Promise<string> {
    return runTerraform(this.directory, args, { variables: this.variables, input });
  }
}

function requiresExternalProvider(directory: string): boolean {
  const path = join(directory, 'cdk.tf.json');
  if (!existsSync(path)) return false;
  const { terraform } = JSON.parse(readFileSync(path, 'utf8')) as {
    readonly terraform?: { readonly required_providers?: { readonly external?: object } };
  };
  return terraform?.required_providers?.external !== undefined;
}
