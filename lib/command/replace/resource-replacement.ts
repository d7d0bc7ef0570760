/** Has Terraform replace some resources of a deployed stack, and change nothing else unannounced. */
import { Command } from 'commander';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { assertWholeState } from '../../core/terraform/cli/stack-state';
import { Terraform } from '../../core/terraform/cli/terraform';
import { TerraformState } from '../../core/terraform/cli/terraform-state';
import { Block, ConfigurationFile, References } from '../../core/terraform/expressions/references';
import { LEAVES_DRIFT_VARIABLE } from '../../rollout/agent/input';
import { ONLY_USERS_VARIABLE } from '../../rollout/agent/only-users';
import { assertDeployedInCurrentFormat } from '../../rollout/stack/earlier-format';
import { applyWithProgress } from '../apply/apply';
import { findConstructPath, spellType } from '../apply/resource-names';
import { confirm } from '../confirm';
import { formatDeployCommand, Stack, temporaryFolder } from '../project/project';
import { describeDrift, DriftScope, FoundDrift, listUnrelatedDrift } from './drift-checks';
import {
  describeChange,
  findPendingChanges,
  isChanged,
  isDeployStep,
  Plan,
  ResourceChange,
} from './plan-changes';
import { disableRepeatedSteps } from './repeated-steps';
import { findDrift } from './stack-drift';

const INTERRUPTED_EXIT_CODE = 130;

/** The options that `addReplacementOptions` adds. */
export interface ReplacementOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly withChanges?: boolean;
}

/** What a command replaces besides its resources. */
export interface ReplacementScope {
  /** The addresses to replace, if the ordinary plan has called for others. @default those of `begin` */
  readonly addresses?: readonly string[];
  /** Changes the configuration for its plan only. @default no change */
  readonly edit?: (configuration: References) => void;
  /** Addresses whose `prevent_destroy` does not apply to its plan. @default none */
  readonly unprotected?: readonly string[];
  /** @default all drift is unrelated */
  readonly drift?: (found: readonly FoundDrift[]) => DriftScope;
}

export function addReplacementOptions(command: Command): Command {
  return command
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--dry-run', 'run the checks, say what would happen, and change nothing')
    .option('--with-changes', 'also deploy what cdktf diff shows, and revert drift');
}

/** Call `begin`, `propose` and `apply`, in this order. */
export class ResourceReplacement {
  /**
   * Finds out what an ordinary deploy would do.
   * @param stack from `Project.forDeploy`
   * @param assertPossible throws for an obstacle that deploying the pending changes would not remove
   * @throws Error if it has pending changes that `options` do not allow, or the state is missing an address
   *   or has an earlier format
   */
  public static async begin(
    stack: Stack,
    addresses: readonly string[],
    options: ReplacementOptions,
    assertPossible?: (plan: readonly ResourceChange[]) => void,
  ): Promise<ResourceReplacement> {
    const { name, directory } = stack;
    await assertDeployedInCurrentFormat(directory);
    console.log(`${name}: checking for pending changes`);
    assertWholeState(directory);
    const terraform = await Terraform.initialise(
      directory,
      options.withChanges === true ? {} : { [LEAVES_DRIFT_VARIABLE]: '1' },
    );
    const state = await TerraformState.pullForChange(terraform, name);
    if (state.existingResources.length === 0)
      throw new Error(
        `The Terraform state of ${name} is empty. Run this command with the state of its last deploy.`,
      );
    const missing = addresses.find((address) => !state.has(address));
    if (missing !== undefined)
      throw new Error(`${missing} is not deployed. Run: ${formatDeployCommand(stack)}`);
    const replacement = new ResourceReplacement(stack, terraform, addresses, options);
    replacement.ordinary = (await replacement.planReplacement({ addresses: [] })).resource_changes ?? [];
    assertPossible?.(replacement.ordinary);
    replacement.checkPending();
    return replacement;
  }

  /** A plan holds secrets, and only its owner can read this folder. */
  private readonly planFile = join(temporaryFolder(), 'plan');
  private readonly path: string;
  private readonly text: string;
  private readonly configuration: References;
  private ordinary: readonly ResourceChange[] = [];
  private pending: readonly ResourceChange[] = [];
  private onlyUsers: DriftScope['onlyUsers'];

  private constructor(
    private readonly stack: Stack,
    private readonly terraform: Terraform,
    private readonly addresses: readonly string[],
    private readonly options: ReplacementOptions,
  ) {
    this.path = join(stack.directory, 'cdk.tf.json');
    this.text = readFileSync(this.path, 'utf8');
    this.configuration = new References(JSON.parse(this.text) as ConfigurationFile);
    // A signal's default action would leave the plan behind. A running child process has its own listener.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
      process.on(signal, () => {
        if (process.listenerCount(signal) === 1) process.exit(INTERRUPTED_EXIT_CODE);
      });
  }

  /** Returns the attributes that a resource has now, or undefined if it is gone. */
  public findAttributes(address: string): Block | undefined {
    return this.ordinary.find((each) => each.address === address)?.change.before ?? undefined;
  }

  /** Whether Terraform would run the destroy step of a resource. It skips that of a tainted one. */
  public isIntact(address: string): boolean {
    const reason = this.ordinary.find((each) => each.address === address)?.action_reason;
    return this.findAttributes(address) !== undefined && reason !== 'replace_because_tainted';
  }

  /**
   * Plans the replacement, prints `effects` and whatever else changes, and asks the user to type `name`.
   * @returns false for a dry run
   * @throws Error unless the user confirms, or if it could revert drift that the options do not allow
   */
  public async propose(
    name: string,
    effects: readonly string[],
    scope: ReplacementScope = {},
  ): Promise<boolean> {
    console.log(`${this.stack.name}: planning`);
    const plan = await this.planReplacement(scope);
    const drift = await findDrift(this.stack, this.configuration, plan);
    const chosen = scope.drift?.(drift) ?? {};
    this.onlyUsers = this.options.withChanges === true ? undefined : chosen.onlyUsers;
    const driftScope = { ...chosen, onlyUsers: this.onlyUsers };
    this.checkDrift(drift, driftScope);
    console.log(
      ['', ...effects, ...this.describeSideEffects(plan), ...describeDrift(drift, driftScope), ''].join('\n'),
    );
    if (this.options.dryRun === true) {
      console.log('This was a dry run. Nothing was changed.');
      return false;
    }
    if (this.options.yes !== true) await confirm('Nothing has changed yet.', name, 'Nothing was changed.');
    return true;
  }

  /** Applies exactly the proposed plan. @param variables for the agents */
  public apply(variables: Readonly<Record<string, string>> = {}): Promise<void> {
    const advice = `Fix the error above, then finish what it has begun: ${formatDeployCommand(this.stack)}`;
    const limit = this.onlyUsers && { [ONLY_USERS_VARIABLE]: this.onlyUsers.join('\n') };
    return applyWithProgress(this.terraform, [this.planFile], advice, { ...variables, ...limit });
  }

  /** Whether the state is now known to have no resource at `address`. */
  public isMissing(address: string): Promise<boolean> {
    return TerraformState.pullForChange(this.terraform, this.stack.name).then(
      (state) => !state.has(address),
      () => false,
    );
  }

  private checkPending(): void {
    const { name } = this.stack;
    this.pending = findPendingChanges(this.ordinary, this.configuration, this.addresses);
    if (this.pending.length === 0 || this.options.withChanges === true) return;
    throw new Error(
      [
        ...listChanges(`Nothing was changed, because ${name} has other pending changes:`, this.pending),
        `To see them: npx cdktf diff ${name}`,
        'Deploy or revert them first, or add --with-changes.',
      ].join('\n'),
    );
  }

  private checkDrift(found: readonly FoundDrift[], scope: DriftScope): void {
    const unrelated = listUnrelatedDrift(found, scope);
    if (unrelated.length === 0 || this.options.withChanges === true) return;
    throw new Error(
      [
        'Nothing was changed, because the roll-out could also revert this drift:',
        ...unrelated,
        'To keep it, put it into the code and deploy. To revert it, add --with-changes.',
      ].join('\n'),
    );
  }

  private describeSideEffects({ resource_changes: plan = [] }: Plan): readonly string[] {
    const pending = this.pending.map(({ address }) => address);
    const dependents = plan
      .filter((each) => isChanged(each) && !isDeployStep(each, this.configuration))
      .filter(({ address }) => !this.addresses.includes(address) && !pending.includes(address))
      .map((each) => ({ ...each, address: this.nameResource(each) }));
    return [
      ...listChanges('These resources depend on it, and change too:', dependents),
      ...listChanges('These pending changes are deployed too, and may restart hosts:', this.pending),
    ];
  }

  /** An instance of a repeated resource, or one in a module, keeps its address. */
  private nameResource({ address, type }: ResourceChange): string {
    const path = findConstructPath(this.configuration.findBlock(address));
    return path === undefined || /^module\.|\[/.test(address) ? address : `${spellType(type)} ${path}`;
  }

  /** A saved plan has its own copy of the configuration, so the file is restored before anything changes. */
  private async planReplacement({
    addresses = this.addresses,
    unprotected = [],
    edit,
  }: ReplacementScope): Promise<Plan> {
    const copy = new References(JSON.parse(this.text) as ConfigurationFile);
    if (this.options.withChanges !== true) disableRepeatedSteps(copy.file);
    for (const address of unprotected) {
      const block = (copy.findBlock(address) ?? {}) as { lifecycle?: object };
      block.lifecycle = { ...block.lifecycle, prevent_destroy: false };
    }
    edit?.(copy);
    try {
      writeFileSync(this.path, JSON.stringify(copy.file, null, 2));
      return await this.plan(addresses.map((address) => `-replace=${address}`));
    } finally {
      writeFileSync(this.path, this.text);
    }
  }

  private async plan(options: readonly string[]): Promise<Plan> {
    const files = listVariableFiles().map((file) => `-var-file=${resolve(file)}`);
    // Terraform must be able to release the lock of the state before this process ends.
    const cancel = new AbortController();
    const abort = (): void => {
      cancel.abort(new Error('Cancelled. Nothing was changed.'));
    };
    process.on('SIGINT', abort).on('SIGTERM', abort).on('SIGHUP', abort);
    try {
      await this.terraform.run(['plan', `-out=${this.planFile}`, ...files, ...options]);
    } finally {
      process.off('SIGINT', abort).off('SIGTERM', abort).off('SIGHUP', abort);
      cancel.signal.throwIfAborted();
    }
    return JSON.parse(await this.terraform.run(['show', '-json', this.planFile])) as Plan;
  }
}

function listChanges(heading: string, changes: readonly ResourceChange[]): readonly string[] {
  return changes.length === 0 ? [] : [heading, ...changes.map((each) => `  ${describeChange(each)}`)];
}

/** Lists the files in the project's folder that `cdktf deploy` passes to Terraform. */
function listVariableFiles(): readonly string[] {
  const automatic = ['.auto.tfvars', '.auto.tfvars.json'].flatMap((ending) =>
    readdirSync('.')
      .filter((name) => name.endsWith(ending))
      .sort(),
  );
  return [...['terraform.tfvars', 'terraform.tfvars.json'].filter((name) => existsSync(name)), ...automatic];
}
