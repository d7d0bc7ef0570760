/**
 * Names constructs and resources as Terraform's state does. A construct that `recordMoves` lists has the ids
 * with which it was first deployed. Derive every stored name from these functions, and not from its `node`.
 */
import { TerraformStack } from 'cdktf';
import { Construct, IConstruct, RootConstruct } from 'constructs';
import { terraformText } from '../expressions/text';

/** The construct ids below the app before and after a move. */
export interface MovedIds {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

const ofApps = new WeakMap<IConstruct, MovedIds[]>();

/** Returns the moves in the app of `construct`, to which `recordMoves` adds. */
export function movesIn({ node: { root } }: IConstruct): MovedIds[] {
  return ofApps.getOrInsert(root, []);
}

/** Lists the construct ids below the app, as the program has them now. */
export function currentIdsOf(construct: IConstruct): string[] {
  return construct.node.scopes.slice(1).map(({ node }) => node.id);
}

/** Finds the move of `construct`, or else that of its nearest scope. */
export function findMove(construct: IConstruct): MovedIds | undefined {
  const ids = currentIdsOf(construct);
  return movesIn(construct)
    .filter(({ to }) => to.every((id, index) => id === ids[index]))
    .sort((a, b) => b.to.length - a.to.length)[0];
}

/** Lists the construct ids below the app. */
export function appIdsOf(construct: IConstruct): string[] {
  const { from = [], to = [] } = findMove(construct) ?? {};
  return [...from, ...currentIdsOf(construct).slice(to.length)];
}

/** Lists the construct ids from the stack down to `construct`. */
export function idsOf(construct: IConstruct): string[] {
  return appIdsOf(construct).slice(currentIdsOf(TerraformStack.of(construct)).length);
}

/** Returns the id of `construct` itself. */
export function idOf(construct: IConstruct): string {
  return appIdsOf(construct).at(-1) ?? construct.node.id;
}

/** Returns the name of the stack, for labels, tags and the names of cloud resources. */
export function stackNameOf(construct: IConstruct): string {
  const stack = TerraformStack.of(construct);
  return appIdsOf(construct)[currentIdsOf(stack).length - 1] ?? stack.node.id;
}

/** Returns a digest of the construct's path in the app, as `node.addr` does. */
export function pathDigestOf(construct: IConstruct): string {
  return createChain([construct.node.root.node.id, ...appIdsOf(construct)]).node.addr;
}

/** Returns the construct path within the stack. Omits the id `Default`, as the names of resources do. */
export function pathOf(construct: IConstruct): string {
  return joinIds(idsOf(construct));
}

/** Joins construct ids as `pathOf` does. */
export function joinIds(ids: readonly string[]): string {
  return ids.filter((id) => id !== 'Default').join('/');
}

/** Returns the name that Terraform has for a construct with these ids in `stack`. */
export function logicalId(stack: TerraformStack, ids: readonly string[]): string {
  return stack.getLogicalId(createChain(ids).node);
}

/** Returns the address of one instance of a `terraform_data` with `for_each`, for a `moved` block. */
export function instanceOf(block: string, key: string): string {
  return `terraform_data.${block}[${terraformText(JSON.stringify(key))}]`;
}

/** Returns the stack of `construct`. A platform that is not based on Terraform needs none. */
export function findStack(construct: IConstruct): TerraformStack | undefined {
  return construct.node.scopes.filter((scope) => TerraformStack.isStack(scope)).at(-1);
}

/** Creates nested constructs outside the app, and returns the innermost. */
function createChain([first, ...ids]: readonly string[]): Construct {
  return ids.reduce<Construct>((scope, id) => new Construct(scope, id), new RootConstruct(first));
}
