import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { findOrigin } from '../../core/connections/token-origin';
import { hasExpression } from '../../core/model/options/unresolved';
import { IVswitch } from './network-interfaces';

/** A platform's use of one vSwitch. */
export interface VswitchUse {
  readonly platform: IConstruct;
  readonly vpcId: string;
  readonly vswitch: IVswitch;
  /** The block of each group. */
  readonly blocks: Map<string, number>;
  /** The host or virtual IP that has each address. */
  readonly owners: Map<string, string>;
}

const ofApps = new WeakMap<IConstruct, Map<IVswitch | string, VswitchUse[]>>();

/**
 * Records `use`. Returns a function that lists all uses of the same vSwitch in the app, however they import
 * it.
 */
export function registerVswitch(use: VswitchUse): () => readonly VswitchUse[] {
  const { root } = use.platform.node;
  const registry = ofApps.getOrInsertComputed(root, () => new Map<IVswitch | string, VswitchUse[]>());
  const keys = [use.vswitch, identify(use)];
  for (const key of keys) registry.getOrInsert(key, []).push(use);
  return () =>
    keys
      .flatMap((key) => registry.get(key) ?? [])
      .filter(({ vpcId }) => vpcId === use.vpcId || [vpcId, use.vpcId].some(hasExpression));
}

/** The same expression in two stacks, such as a variable, may have different values. */
function identify({ platform, vswitch }: VswitchUse): string {
  const { expression, stacks } = findOrigin(platform, vswitch.vswitchId);
  const isLocal = stacks.length === 0 && hasExpression(vswitch.vswitchId);
  const paths = (isLocal ? [TerraformStack.of(platform)] : stacks).map(({ node }) => node.path);
  return JSON.stringify([vswitch.zone, expression, ...paths]);
}
