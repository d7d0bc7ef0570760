/** Finds what the other stacks of an app declare on the same cluster, deployed or not. */
import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { isUnresolved } from '../core/model/options/unresolved';
import { ISecret } from '../core/model/secrets/secret';
import { Entry, listObjects } from './agent/entries';
import { OtherStacks } from './agent/request';
import { DefinitionsDocument } from './config/definitions';

/** A construct that has its own record of managed objects on a cluster. */
export interface Owner {
  /** Called at synth. */
  readonly document: () => DefinitionsDocument;
  /** The construct that runs the brokers. @default found by `addresses` and `password` */
  readonly cluster?: IConstruct;
  /** Addresses, host names or URLs of the brokers. @default none */
  readonly addresses?: readonly string[];
  /** Of the administrator, or of the management user. @default none */
  readonly password?: ISecret;
}

const ownersByApp = new WeakMap<IConstruct, Map<IConstruct, Owner>>();
const entriesByDocument = new WeakMap<DefinitionsDocument, readonly Entry[]>();

export function registerOwner(construct: IConstruct, owner: Owner): void {
  const { root } = construct.node;
  ownersByApp.getOrInsert(root, new Map()).set(construct, owner);
}

/** Returns `OtherStacks` as JSON, unless only `construct` declares on its cluster. Call it at synth. */
export function renderOtherStacks(construct: IConstruct): string | undefined {
  const owners = ownersByApp.get(construct.node.root);
  const own = owners?.get(construct);
  if (owners === undefined || own === undefined) return undefined;
  const byStack = new Map<string, readonly Entry[]>();
  for (const [scope, other] of owners) {
    if (other === own || !mayShareCluster(own, other, [...owners.values()])) continue;
    const { id } = TerraformStack.of(scope).node;
    byStack.set(id, [...(byStack.get(id) ?? []), ...listEntries(other.document())]);
  }
  return byStack.size === 0 ? undefined : JSON.stringify(Object.fromEntries(byStack) satisfies OtherStacks);
}

function mayShareCluster(one: Owner, other: Owner, all: readonly Owner[]): boolean {
  const [first, second] = [findClusters(one, all), findClusters(other, all)];
  return first.length > 0 && second.length > 0
    ? overlaps(first, second)
    : overlaps(one.addresses, other.addresses);
}

/**
 * Lists the clusters of the app that `owner` may declare on. The password decides between clusters that have
 * the same addresses in separate networks, and finds a cluster behind a proxy.
 */
function findClusters(owner: Owner, all: readonly Owner[]): readonly IConstruct[] {
  if (owner.cluster !== undefined) return [owner.cluster];
  const select = (matches: (each: Owner) => boolean): readonly IConstruct[] =>
    all.filter(matches).flatMap(({ cluster }) => cluster ?? []);
  const byAddress = select(({ addresses }) => overlaps(addresses, owner.addresses));
  const byPassword = select(({ password }) => password === owner.password);
  const byBoth = byAddress.filter((cluster) => byPassword.includes(cluster));
  return [byBoth, byAddress].find(({ length }) => length > 0) ?? byPassword;
}

function overlaps<Item>(one: readonly Item[] = [], other: readonly Item[] = []): boolean {
  return one.some((item) => other.includes(item));
}

/** Leaves out an object that is identified by a token, which would make one stack depend on the other. */
function listEntries(document: DefinitionsDocument): readonly Entry[] {
  return entriesByDocument.getOrInsertComputed(document, () =>
    listObjects(document)
      .map(({ entry: { stays: _, ...entry } }) => entry)
      .filter((entry) => !hasToken(entry)),
  );
}

function hasToken(value: unknown): boolean {
  return isUnresolved(value) || (typeof value === 'object' && Object.values(value ?? {}).some(hasToken));
}
