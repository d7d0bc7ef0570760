/** Reads what a Terraform plan changes. Plans hold secrets, so only addresses leave this file. */
import { isDeepStrictEqual } from 'node:util';
import { Block, References, referencesIn } from '../../core/terraform/expressions/references';
import { INPUT_VARIABLE } from '../../rollout/agent/input';
import { agentVariablesOf } from '../../rollout/stack/stack-resources';

/** An entry of `resource_changes`, as `terraform show -json` prints it. */
export interface ResourceChange {
  readonly address: string;
  readonly mode: string;
  readonly type: string;
  readonly action_reason?: string;
  readonly change: {
    readonly actions: readonly string[];
    readonly before?: Block | null;
    readonly after?: Block | null;
    /** Has the shape of `after`, with `true` for each value that only the apply knows. */
    readonly after_unknown?: unknown;
    readonly importing?: object;
  };
}

/** The output of `terraform show -json` for a plan. */
export interface Plan {
  readonly resource_changes?: readonly ResourceChange[];
  /** Has the data sources that the plan has read. */
  readonly prior_state?: {
    readonly values?: {
      readonly root_module: {
        readonly resources?: readonly { readonly type: string; readonly values: Block }[];
      };
    };
  };
}

export function isChanged({ mode, change }: ResourceChange): boolean {
  return mode === 'managed' && (change.actions.join() !== 'no-op' || change.importing !== undefined);
}

/** Returns a line such as `update alicloud_vpc.main`. */
export function describeChange({ address, change: { actions, importing } }: ResourceChange): string {
  const action = actions.length > 1 ? 'replace' : importing === undefined ? actions.join() : 'import';
  return `${action} ${address}`;
}

/**
 * Lists the changes of an ordinary plan that the user has not asked a command for. Leaves out deploy steps
 * that only run again, as they do while a host is down.
 * @param replaced addresses that the command replaces anyway. One that is gone takes its attachments along
 */
export function findPendingChanges(
  plan: readonly ResourceChange[],
  configuration: References,
  replaced: readonly string[],
): readonly ResourceChange[] {
  const gone = plan
    .filter(({ address, change }) => replaced.includes(address) && !change.before)
    .map(({ address }) => address);
  return plan.filter(isChanged).filter((each) => {
    const { address, type, change } = each;
    if (type !== 'terraform_data')
      return ![address, ...referencesIn(configuration.findBlock(address))].some((one) => gone.includes(one));
    const isRepeated = isDeployStep(each, configuration) || replaced.includes(address);
    return !isRepeated || hasKnownDifference(change.before, change.after, change.after_unknown);
  });
}

/** Whether a change runs an agent of this library, or only stores a value. A tainted secret does neither. */
export function isDeployStep(
  { address, type, action_reason: reason }: ResourceChange,
  configuration: References,
): boolean {
  if (!address.startsWith('terraform_data.')) return false;
  const values = configuration.findBlock(address) ?? {};
  if (values['provisioner'] === undefined) return reason !== 'replace_because_tainted';
  return INPUT_VARIABLE in agentVariablesOf({ type, name: address, values });
}

function hasKnownDifference(before: unknown, after: unknown, unknown: unknown): boolean {
  if (unknown === true) return false;
  if (!isCollection(before) || !isCollection(after) || !isCollection(unknown))
    return !isDeepStrictEqual(before ?? null, after ?? null);
  return Object.keys({ ...before, ...after }).some((key) =>
    hasKnownDifference(before[key], after[key], unknown[key]),
  );
}

function isCollection(value: unknown): value is Block {
  return typeof value === 'object' && value !== null;
}
