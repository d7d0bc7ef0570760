import { TerraformResource, TerraformStack } from 'cdktf';
import { dependAtSynth, ListUpstream } from '../../core/terraform/blocks/late-dependencies';
import { INSTANCE } from '../agent/account/change';
import { WantedAddress } from '../agent/account/request';
import { isOwnCloudResource, sortById } from './own-resources';

/** The private address of a front end. Its values may be tokens. */
export interface AddressClaim extends Required<WantedAddress> {
  readonly vswitchId: string;
}

/** The order of purchases. Those without a dry run come first, and those that are paid in advance last. */
const STAGES = ['load balancer', 'gateway', 'machine', 'subscription'] as const;
export type PurchaseStage = (typeof STAGES)[number];
/** The purchases of one kind wait for the same free resources. */
type PurchaseKind = PurchaseStage | typeof INSTANCE;

/** A resource that costs money. */
export interface Purchase {
  readonly stage: PurchaseStage;
  /** Those of a load balancer. */
  readonly zones: readonly string[];
}

const ofStacks = new WeakMap<TerraformStack, PurchaseOrder>();

/**
 * Orders a stack's resources so that nothing is bought for a deploy that cannot finish. The account checks
 * come first, then the free resources, which the cloud may reject, and then the `STAGES` of purchases. A free
 * resource that needs a purchase, such as a listener, comes before the next stage.
 */
export class PurchaseOrder {
  public static of({ cdktfStack: stack }: TerraformResource): PurchaseOrder {
    const order = ofStacks.get(stack) ?? new PurchaseOrder(stack);
    ofStacks.set(stack, order);
    return order;
  }

  public readonly billable = new Map<TerraformResource, Purchase>();
  /** The addresses that must be free. */
  public readonly claims: AddressClaim[] = [];
  /** The resource group of each resource that names one. */
  public readonly resourceGroups = new Map<TerraformResource, string>();
  /** The resource that claims each address. */
  public readonly holders = new Map<string, TerraformResource>();
  /** The value of each DNS record. */
  private readonly targets = new Map<TerraformResource, string>();
  private readonly checks: TerraformResource[] = [];
  private readonly rejectable: TerraformResource[] = [];
  /** The results of `listAwaited` in each synth, which has its own `ListUpstream`. */
  private readonly awaited = new WeakMap<ListUpstream, Map<PurchaseKind, readonly TerraformResource[]>>();
  private hasFreeResourcesStep = false;

  private constructor(private readonly stack: TerraformStack) {}

  public addCheck(check: TerraformResource): void {
    this.checks.push(check);
  }

  public addAfterChecks(resource: TerraformResource): void {
    dependAtSynth(resource, () => this.checks);
  }

  public addRejectable(resource: TerraformResource): void {
    this.rejectable.push(resource);
    this.addAfterChecks(resource);
  }

  /**
   * Creates the DNS record of a load balancer after it, even if its address is known. That of a network load
   * balancer cannot come earlier. Terraform joins the order in the state with that in the code, so two orders
   * would make a cycle when the kind changes.
   */
  public addRecord(record: TerraformResource, target: string): void {
    this.targets.set(record, target);
    dependAtSynth(record, () => this.listNamedPurchases(record));
  }

  public addBillable(resource: TerraformResource, purchase: Purchase): void {
    this.billable.set(resource, purchase);
    const isEarlier = ({ stage }: Purchase): boolean =>
      STAGES.indexOf(stage) < STAGES.indexOf(purchase.stage);
    dependAtSynth(resource, (listUpstream) => {
      const earlier = [...this.billable].flatMap(([each, other]) => (isEarlier(other) ? each : []));
      const known = this.awaited.get(listUpstream) ?? new Map<PurchaseKind, readonly TerraformResource[]>();
      const kind = isMachine(resource) ? INSTANCE : purchase.stage;
      const free = known.get(kind) ?? this.listAwaited(kind, earlier, listUpstream);
      this.awaited.set(listUpstream, known.set(kind, free));
      return [...this.checks, ...this.rejectable, ...sortById(earlier), ...free];
    });
  }

  /**
   * Makes `step` wait for the cloud resources that need no purchase, and each purchase for `step`. A stack
   * has hundreds of firewall rules, and a dependency of each purchase on each rule would slow every plan.
   */
  public addFreeResources(step: TerraformResource): void {
    this.rejectable.push(step);
    this.hasFreeResourcesStep = true;
    dependAtSynth(step, (listUpstream) => this.listBeforePurchases(listUpstream));
  }

  /** Lists the free resources that a kind of purchase waits for directly. */
  private listAwaited(
    kind: PurchaseKind,
    earlier: readonly TerraformResource[],
    listUpstream: ListUpstream,
  ): readonly TerraformResource[] {
    // A machine also waits for what needs only a disk, such as the attachment of a snapshot policy.
    const pending = [...this.billable.keys()].filter((each) =>
      kind === INSTANCE ? isMachine(each) : !earlier.includes(each),
    );
    const first = this.listBeforePurchases(listUpstream);
    const possible = kind === 'load balancer' ? first : this.listWithout(pending, listUpstream);
    const behindStep = new Set(this.hasFreeResourcesStep ? first : []);
    return possible.filter((each) => !behindStep.has(each) && !this.billable.has(each));
  }

  private listBeforePurchases(listUpstream: ListUpstream): readonly TerraformResource[] {
    return this.listWithout([...this.billable.keys()], listUpstream).filter(
      (each) => this.listNamedPurchases(each).length === 0,
    );
  }

  private listNamedPurchases(record: TerraformResource): readonly TerraformResource[] {
    const holder = this.holders.get(this.targets.get(record) ?? '');
    return holder !== undefined && this.billable.has(holder) ? [holder] : [];
  }

  /** Lists the library's cloud resources that can be created without `purchases`. */
  private listWithout(
    purchases: readonly TerraformResource[],
    listUpstream: ListUpstream,
  ): readonly TerraformResource[] {
    return sortById(this.stack.node.findAll().filter(isOwnCloudResource)).filter(
      (each) => !purchases.includes(each) && listUpstream(each, purchases).length === 0,
    );
  }
}

function isMachine({ terraformResourceType: type }: TerraformResource): boolean {
  return type === INSTANCE;
}

/** Marks a resource that costs money, and returns it. @param zones those of a load balancer */
export function markBillable<Resource extends TerraformResource>(
  resource: Resource,
  stage: PurchaseStage,
  zones: readonly string[] = [],
): Resource {
  PurchaseOrder.of(resource).addBillable(resource, { stage, zones });
  return resource;
}

/**
 * Marks and returns a resource that comes after the account checks, and before the first purchase.
 *
 * The cloud can reject some free resources in ways that no check predicts, such as the image upload and a
 * `HaVip`.
 */
export function markRejectable<Resource extends TerraformResource>(resource: Resource): Resource {
  PurchaseOrder.of(resource).addRejectable(resource);
  return resource;
}

/** Has the account check verify that `address` is free. Does nothing if the cloud chooses the address. */
export function claimAddress(
  resource: TerraformResource,
  name: string,
  vswitchId: string,
  address: string | undefined,
): void {
  if (address === undefined) return;
  const { claims, holders } = PurchaseOrder.of(resource);
  claims.push({ type: resource.terraformResourceType, name, vswitchId, address });
  holders.set(address, resource);
}
