/** Destroys some resources of a state, and no others. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addressOf, StateResource } from '../../core/terraform/cli/state-file';
import { Terraform } from '../../core/terraform/cli/terraform';
import { TerraformState } from '../../core/terraform/cli/terraform-state';
import { Block, referencesIn } from '../../core/terraform/expressions/references';
import { applyWithProgress } from '../apply/apply';
import { StackConfiguration } from '../project/stack-configuration';

/** A stack, and what to destroy in it. */
export interface PartialDestroy {
  readonly directory: string;
  readonly terraform: Terraform;
  readonly state: TerraformState;
  readonly configuration: StackConfiguration;
  readonly removed: readonly StateResource[];
}

/** A plan, as `terraform show -json` prints it. */
export interface Plan {
  readonly resource_changes?: readonly (Omit<StateResource, 'instances'> & {
    readonly address: string;
    readonly module_address?: string;
    readonly index?: string | number;
    readonly change: { readonly actions: readonly string[]; readonly before?: Block | null };
  })[];
}

/**
 * Destroys the `removed` resources despite their `prevent_destroy`.
 * @param beforeApply runs once the plan is known to change nothing else
 */
export async function destroyOnly(
  { directory, terraform, state, configuration, removed }: PartialDestroy,
  beforeApply: (plan: Plan) => Promise<void>,
): Promise<void> {
  const addresses = removed.map(addressOf);
  const countIn = (all: readonly StateResource[]): number => all.flatMap(({ instances }) => instances).length;
  const isWhole = countIn(removed) === countIn(state.existingResources);
  const path = join(directory, 'cdk.tf.json');
  const original = readFileSync(path, 'utf8');
  // A plan holds secrets, and only its owner can read this folder.
  using folder = mkdtempDisposableSync(join(tmpdir(), 'brokers-plan-'));
  const plan = join(folder.path, 'plan');
  const stay = (): void => undefined;
  process.on('SIGINT', stay);
  try {
    writeFileSync(path, renderForDestroy(configuration, addresses));
    if (!isWhole) await state.push(withoutDependencies(state.all, addresses));
    await terraform.run(['plan', '-destroy', `-out=${plan}`, ...(isWhole ? [] : removed.flatMap(targetsOf))]);
    const shown = JSON.parse(await terraform.run(['show', '-json', plan])) as Plan;
    assertOnlyRemoves(shown, removed);
    await beforeApply(shown);
    await applyWithProgress(terraform, [plan], 'Fix the error above, and run this command again.');
  } finally {
    // An app with its own `outdir` shares this file with `cdktf`, so it is restored even after Ctrl-C.
    writeFileSync(path, original);
    process.off('SIGINT', stay);
  }
}

/** @throws Error if `plan` changes a resource that is not among `removed` */
export function assertOnlyRemoves(
  { resource_changes: changes = [] }: Plan,
  removed: readonly StateResource[],
): void {
  const others = changes
    .filter(({ mode, change }) => mode === 'managed' && change.actions.join() !== 'no-op')
    .filter(
      ({ module_address: module, type, name, index }) =>
        module !== undefined ||
        !removed.some(
          (each) =>
            each.type === type &&
            each.name === name &&
            each.instances.some(({ index_key: key }) => key === index),
        ),
    );
  if (others.length === 0) return;
  throw new Error(
    `Terraform would also destroy ${others.map(({ address }) => address).join(', ')}, so nothing was destroyed. ` +
      'Remove their dependencies on the cluster, and run the command again.',
  );
}

function targetsOf(resource: StateResource): readonly string[] {
  return resource.instances.map(
    ({ index_key: key }) =>
      `-target=${addressOf(resource)}${key === undefined ? '' : `[${JSON.stringify(key)}]`}`,
  );
}

/**
 * A targeted destroy includes all dependents. A vSwitch, and so each instance in it, depends on the account
 * check only for the order of a deploy. The next deploy records such dependencies again.
 */
function withoutDependencies(
  all: readonly StateResource[],
  removed: readonly string[],
): readonly StateResource[] {
  return all.map((resource) => {
    if (removed.includes(addressOf(resource))) return resource;
    const instances = resource.instances.map((each) => ({
      ...each,
      dependencies: (each.dependencies ?? []).filter((address) => !removed.includes(address)),
    }));
    return { ...resource, instances };
  });
}

/** Changes only the library's resources. Leaves out moves and imports, which are for the next deploy. */
function renderForDestroy(configuration: StackConfiguration, removed: readonly string[]): string {
  const copy = new StackConfiguration(structuredClone(configuration.file), []);
  for (const address of configuration.own.keys()) {
    const block = (copy.findBlock(address) ?? {}) as { lifecycle?: object; depends_on?: readonly string[] };
    if (removed.includes(address)) block.lifecycle = { ...block.lifecycle, prevent_destroy: false };
    else
      block.depends_on = (block.depends_on ?? []).filter(
        (each) => !referencesIn(each).some((one) => configuration.own.has(one)),
      );
  }
  return JSON.stringify({ ...copy.file, moved: undefined, removed: undefined, import: undefined });
}
