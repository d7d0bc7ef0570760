/** Gives a stack the guards against a rename, and against the loss of a backup key. */
import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { pathOf } from './addresses';
import { KeyGuard } from './key-guard';
import { RenameGuard } from './rename-guard';
import { TerraformData } from './terraform-data';

/** What a platform tells its guard. */
export interface GuardedPlatform {
  /** Its Docker network, whose name is a label on the volumes. @default none */
  readonly network?: string;
  /** Fails where another state has deployed. @default nothing fails */
  readonly claim?: TerraformData;
}

/** Guards a platform. Its stack then keeps the guard of the keys when all clusters are removed. */
export function guardPlatform(platform: Construct, { network, claim }: GuardedPlatform = {}): void {
  const path = pathOf(platform);
  KeyGuard.of(platform);
  RenameGuard.of(platform, 'platform').add(path, network === undefined ? path : `${path} (${network})`);
  if (claim === undefined) return;
  for (const kind of ['platform', 'cluster'] as const) RenameGuard.of(platform, kind).comeAfter(claim);
}

/** Guards a group that has data, in the stack that has its hosts. */
export function guardCluster(cluster: Construct, name: string, platform: object): void {
  if (!cluster.node.scopes.some((scope) => TerraformStack.isStack(scope))) return;
  KeyGuard.of(cluster).expectBackup(cluster.node.scope ?? cluster);
  const [scope, place] = Construct.isConstruct(platform)
    ? [platform, ` on ${pathOf(platform)}`]
    : [cluster, ''];
  RenameGuard.of(scope, 'cluster').add(name, `${pathOf(cluster)} (${name}${place})`);
}
