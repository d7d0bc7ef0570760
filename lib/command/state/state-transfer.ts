/** Decides which resources the command `move` transfers from one Terraform state to another. */
import { FORMAT_GUARD } from '../../core/model/deployment/deployment-format';
import { addressOf, instancesIn, StateResource } from '../../core/terraform/cli/state-file';
import {
  DESTROY_ADVICE,
  DESTROY_GUARD,
  MOVE_GUARD,
  REMOVAL_GUARD,
  RENAME_GUARDS,
} from '../../core/terraform/guards/guard-names';
import { MovedEntry, originSuffix } from '../../core/terraform/names/moved-entries';

const COUNTS: readonly string[] = Object.values(RENAME_GUARDS).map(({ count }) => count);
/** Guards that a stack loses with its last platform or cluster, and that protect nothing after the move. */
const OBSOLETE_GUARDS = [...COUNTS, FORMAT_GUARD, MOVE_GUARD, DESTROY_GUARD];

type Resources = readonly StateResource[];

/** A stack and its state. */
export interface StackState {
  readonly name: string;
  readonly resources: Resources;
}

/** What the decision is based on. */
export interface TransferRequest {
  readonly source: StackState;
  readonly target: StackState;
  /** The addresses of the resources and modules that the source stack still declares. */
  readonly remaining: readonly string[];
  /** What `recordMoves` covers in the target stack. */
  readonly entries: readonly MovedEntry[];
  /** The addresses of the target's roll-outs. One that has succeeded belongs to a running cluster. */
  readonly rollOuts: readonly string[];
}

/** The resources of both states afterwards. */
export interface Transfer {
  readonly source: Resources;
  readonly target: Resources;
  /** The addresses that change their state, without the guards. */
  readonly moved: readonly string[];
}

/**
 * Gives the same result if the target already has the resources, so an interrupted move can be repeated.
 * @throws Error if a resource would be lost in either state
 */
export function planTransfer(request: TransferRequest): Transfer {
  const { source, target, remaining } = request;
  const entries = selectEntries(request);
  const wanted = new Set(entries.filter(({ keys }) => keys === undefined).map(({ address }) => address));
  for (const address of remaining) wanted.delete(address);
  const moving = source.resources.filter((each) => isCreated(each) && wanted.has(blockOf(each)));
  if (moving.length === 0) return { source: source.resources, target: target.resources, moved: [] };
  assertNothingOverwritten(request, moving);
  const [from, to] = [indexResources(source.resources), indexResources(target.resources)];
  for (const resource of moving) {
    from.delete(addressOf(resource));
    to.set(addressOf(resource), resource);
  }
  for (const entry of entries) transferInstance(entry, from, to);
  copyFormat(from, to);
  transferAdvice(from, to);
  for (const state of [from, to]) recount(state);
  assertNothingLeft(request, [...from.values()]);
  return { source: [...from.values()], target: [...to.values()], moved: moving.map(addressOf) };
}

/** Leaves out a platform with a wrong `fromStack`, whose volumes or machines would then be replaced. */
function selectEntries({ entries, source }: TransferRequest): readonly MovedEntry[] {
  const others = entries
    .filter(({ address }) => address === `terraform_data.${RENAME_GUARDS.platform.names}`)
    .map(({ stack }) => stack)
    .filter((stack) => !hasPlatformsOf(source, stack));
  return entries.filter(({ stack }) => !others.includes(stack));
}

/** A stack has its own platforms, and those that were moved to it earlier. */
function hasPlatformsOf({ name, resources }: StackState, origin: string): boolean {
  const platforms = instancesIn(resources, RENAME_GUARDS.platform.names);
  return (
    name === origin || platforms.some(({ index_key: key }) => String(key).endsWith(originSuffix(origin)))
  );
}

function transferInstance(
  { address, keys = [] }: MovedEntry,
  from: Map<string, StateResource>,
  to: Map<string, StateResource>,
): void {
  const [block, [key]] = [from.get(address), keys];
  const instance = block?.instances.find((each) => keys.includes(String(each.index_key)));
  if (block === undefined || instance === undefined || key === undefined) return;
  const others = to.get(address)?.instances.filter((each) => each.index_key !== key) ?? [];
  from.set(address, { ...block, instances: block.instances.filter((each) => each !== instance) });
  to.set(address, { ...block, instances: [...others, { ...instance, index_key: key }] });
}

/** Gives the target the newer of the two formats, which is the one with more instances. */
function copyFormat(from: ReadonlyMap<string, StateResource>, to: Map<string, StateResource>): void {
  const address = `terraform_data.${FORMAT_GUARD}`;
  const block = from.get(address);
  if (block !== undefined && block.instances.length > (to.get(address)?.instances.length ?? 0))
    to.set(address, block);
}

/** A state has the advice for a destroy while it has anything protected. */
function transferAdvice(from: Map<string, StateResource>, to: Map<string, StateResource>): void {
  const address = `terraform_data.${DESTROY_ADVICE}`;
  const block = from.get(address);
  if (block === undefined) return;
  for (const state of [from, to]) {
    if (instancesIn([...state.values()], REMOVAL_GUARD).length > 0) state.set(address, block);
    else state.delete(address);
  }
}

/** A `RenameGuard` needs one numbered instance for each name. */
function recount(state: Map<string, StateResource>): void {
  for (const { names, count } of Object.values(RENAME_GUARDS)) {
    const block = state.get(`terraform_data.${names}`);
    if (block === undefined) continue;
    const instances = block.instances.map((each, index) => ({ ...each, index_key: index }));
    state.set(`terraform_data.${count}`, { ...block, name: count, instances });
  }
}

/** A deploy of the target that failed early leaves only unused passwords and steps, which may be replaced. */
function assertNothingOverwritten({ target, rollOuts }: TransferRequest, moving: Resources): void {
  const existing = indexResources(target.resources.filter(isCreated));
  const idsOf = ({ instances }: StateResource): string => instances.map((each) => each.attributes.id).join();
  const conflicts = moving.filter((resource) => {
    const other = existing.get(addressOf(resource));
    if (other === undefined || idsOf(other) === idsOf(resource)) return false;
    const hasSucceeded = other.instances.some(({ status }) => status !== 'tainted');
    return other.type !== 'terraform_data' || (rollOuts.includes(addressOf(other)) && hasSucceeded);
  });
  if (conflicts.length === 0) return;
  throw new Error(
    `Nothing was moved. Stack ${target.name} has already created its own:\n${formatList(conflicts)}\n` +
      `Remove these from ${target.name} first. After a failed first deploy on ECS: npx cdktf-brokers discard ${target.name}`,
  );
}

function assertNothingLeft({ source, remaining }: TransferRequest, resources: Resources): void {
  const kept = [...remaining, ...OBSOLETE_GUARDS.map((name) => `terraform_data.${name}`)];
  const left = resources.filter((each) => isCreated(each) && !kept.includes(blockOf(each)));
  if (left.length === 0) return;
  throw new Error(
    `Nothing was moved, because the next deploy of ${source.name} would then delete:\n${formatList(left)}\n` +
      'List their constructs in recordMoves too, with the right fromStack. A platform moves with all of its clusters. ' +
      'Deploy any other change, including an upgrade of this package, before the move.',
  );
}

/** Returns the address of the resource, or of the top-level module that contains it. */
function blockOf(resource: StateResource): string {
  return /^module\.[\w-]+/.exec(resource.module ?? '')?.[0] ?? addressOf(resource);
}

function isCreated({ mode, instances }: StateResource): boolean {
  return mode === 'managed' && instances.length > 0;
}

function indexResources(resources: Resources): Map<string, StateResource> {
  return new Map(resources.map((each) => [addressOf(each), each]));
}

function formatList(resources: Resources): string {
  return resources.map((each) => `  ${addressOf(each)}`).join('\n');
}
