import { setTimeout } from 'node:timers/promises';
import { refuseInstance } from './instance-refusals';
import { Operation } from './journal';
import { Hooks } from './operations';
import { PROVIDER_CALLS_RELEASE } from './provider-calls';
import { Call, isAllowed, PolicyStatement } from './ram-policies';
import { objectsOf, ObjectValue, formatValue } from './values';

/** How long the provider waits before it retries a throttled request. */
const RETRY_MILLISECONDS = 1000;
/** A client cannot distinguish a request that ended like this from one that never arrived. */
const LOST =
  'the answer was lost: context deadline exceeded (Client.Timeout exceeded while awaiting headers)';

/** Earlier releases of the provider read a new security group rule only once. */
const WAITS_FOR_RULES = '1.291.0';

/** The cloud's error when an instance type is out of stock. */
export const SOLD_OUT = {
  code: 'OperationDenied.NoStock',
  message:
    'The requested resource is sold out in the specified zone; try other types of resources or other regions and zones.',
};

const ALLOW_ALL: PolicyStatement = { Effect: 'Allow', Action: '*', Resource: '*' };

/** A fault to inject into the cloud. */
export type Fault =
  | {
      /** Instances cannot be created or change their type, because the type is sold out. */
      readonly kind: 'no-stock';
      /** @default all types */
      readonly instanceType?: string;
      /** @default all zones */
      readonly zone?: string;
      /** How many requests are rejected. @default all, until the fault is cleared */
      readonly times?: number;
    }
  | {
      /** No zone sells disks of a category, or the region has no such image. */
      readonly kind: 'not-sold';
      /** E.g. `cloud_essd`, the id of an image, or `nat-gateway:ZONE`. */
      readonly item: string;
    }
  | {
      /** A zone sells no load balancers. */
      readonly kind: 'no-balancer';
      readonly zone: string;
    }
  | {
      /**
       * A RAM role, KMS key or resource group does not exist, or ECS may not use it. Without a fault, each name is valid.
       */
      readonly kind: 'missing' | 'unusable';
      readonly item: string;
    }
  | {
      /** A new NAT gateway takes this address, if it is free in its vSwitch. */
      readonly kind: 'nat-address';
      readonly item: string;
    }
  | {
      /** The caller also administers the resource group of everything, which RAM does not list. */
      readonly kind: 'group-admin';
    }
  | {
      /**
       * The account has a restriction: OSS or Private DNS is not activated, the public endpoint of OSS is
       * closed, real-name verification is missing, or risk control refuses machines.
       */
      readonly kind: 'no-oss' | 'no-public-oss' | 'no-private-dns' | 'unverified' | 'risk-control';
    }
  | {
      /** A verified account with OSS, and nothing else: it has `no-public-oss` and `no-private-dns`. */
      readonly kind: 'new-account';
    }
  | {
      /** The caller is a RAM user who is allowed every action except this one. */
      readonly kind: 'denied';
      /** E.g. `ram:CreatePolicy`. */
      readonly action: string;
    }
  | {
      /** The caller is a RAM user who is allowed only what the policies of these faults allow. */
      readonly kind: 'policy';
      readonly statements: readonly PolicyStatement[];
    }
  | {
      /** The API answers an action without an error, and without data. */
      readonly kind: 'empty-answer';
      /** E.g. `ecs:DescribeAvailableResource`. */
      readonly action: string;
    }
  | {
      /** A system event is scheduled for an instance, until a request to the API settles it. */
      readonly kind: 'maintenance';
      /** Name of the instance. */
      readonly item: string;
      /** E.g. `SystemMaintenance.Reboot`. */
      readonly type: string;
    }
  | {
      /** A connection to or from OSS drops after 60 % of each body that is larger than 256 KiB. */
      readonly kind: 'cut-transfers';
    }
  | {
      /** New instances are reported as running, but never boot. */
      readonly kind: 'no-boot';
      /** How many instances. */
      readonly times: number;
    }
  | {
      /** At most `most` resources of a type can exist. */
      readonly kind: 'quota';
      /** E.g. `alicloud_instance`. */
      readonly type: string;
      readonly most: number;
    }
  | {
      /** Requests are throttled, and their clients retry them. */
      readonly kind: 'throttling';
      /** How many requests are rejected. */
      readonly times: number;
    }
  | {
      /** Every request takes longer. */
      readonly kind: 'latency';
      readonly milliseconds: number;
    }
  | {
      /** The cloud lists each new security group rule late. The provider waits for it, unless it is too old. */
      readonly kind: 'late-rules';
      readonly milliseconds: number;
    }
  | {
      /**
       * Terraform uses this release of the provider, which it does not tell a simulated one. Without this
       * fault, it uses `PROVIDER_CALLS_RELEASE`.
       */
      readonly kind: 'release';
      /** E.g. `1.289.0`. */
      readonly item: string;
    }
  | {
      /** Requests are carried out, but their responses are lost. */
      readonly kind: 'lost-answer';
      /** How many responses are lost. */
      readonly times: number;
    };

/** The faults that are currently active in a simulated cloud. */
export class Faults {
  /** The actions that the caller has tried without permission. */
  public readonly deniedActions = new Set<string>();
  /** OSS blocks these names for hours, which is longer than a simulation lasts. */
  private readonly deletedBuckets = new Set<string>();
  private readonly present: { readonly fault: Fault; left: number }[] = [];

  /**
   * @param count how many resources of a type exist
   * @param zoneOf the zone of an instance
   */
  public constructor(
    private readonly count: (type: string) => number,
    private readonly zoneOf: (instance: ObjectValue) => string | undefined = () => undefined,
  ) {}

  /** The active faults, with the number of times that each still applies. */
  public get list(): readonly Fault[] {
    return this.present.map(({ fault, left }) => (left === Infinity ? fault : { ...fault, times: left }));
  }

  public add(fault: Fault): void {
    if (fault.kind === 'new-account') {
      for (const kind of ['no-public-oss', 'no-private-dns'] as const) this.add({ kind });
      return;
    }
    this.present.push({ fault, left: 'times' in fault ? (fault.times ?? Infinity) : Infinity });
  }

  public clear(): void {
    this.present.length = 0;
    this.deniedActions.clear();
  }

  /** Ends a fault of `list` that has no `times`. */
  public remove(ended: Fault): void {
    this.present.splice(0, Infinity, ...this.present.filter(({ fault }) => fault !== ended));
  }

  /** Wraps other hooks so that the faults apply to Terraform's requests. */
  public wrapHooks(hooks: Hooks): Hooks {
    const injectLostAnswer = (hook: Hooks['after']): NonNullable<Hooks['after']> => {
      return async (operation, values) => {
        await hook?.(operation, values);
        if (this.consumeFault('lost-answer')) throw new Error(LOST);
      };
    };
    return {
      ...hooks,
      before: async (operation, values) => {
        await this.delay();
        while (this.consumeFault('throttling')) await setTimeout(RETRY_MILLISECONDS);
        this.refuse(operation, values);
        await hooks.before?.(operation, values);
      },
      after: async (operation, values) => {
        await injectLostAnswer(hooks.after)(operation, values);
        await this.awaitRule(operation);
      },
      deleted: (operation, values) => {
        if (operation.type === 'alicloud_oss_bucket') this.deletedBuckets.add(operation.id);
        return injectLostAnswer(hooks.deleted)(operation, values);
      },
    };
  }

  /** Waits for the duration of the latency faults. */
  public async delay(): Promise<void> {
    for (const { fault } of this.present) if (fault.kind === 'latency') await setTimeout(fault.milliseconds);
  }

  /** Returns whether a fault of this kind applies to a request, and if so decrements its remaining count. */
  public consumeFault(kind: 'throttling' | 'lost-answer' | 'no-boot'): boolean {
    return this.use(({ fault }) => fault.kind === kind);
  }

  /** Whether this instance type is out of stock. Each such answer counts as one rejected request. */
  public isSoldOut(instanceType: string, zone?: string): boolean {
    return this.use(({ fault }) => sellsOut(fault, instanceType, zone));
  }

  /** Returns whether the cloud lists something as on sale. A shortage limited by `times` is not listed. */
  public isOnSale(subject: string, zone?: string): boolean {
    return !this.present.some(({ fault, left }) =>
      subject.startsWith('ecs.')
        ? left === Infinity && sellsOut(fault, subject, zone)
        : fault.kind === 'not-sold' && fault.item === subject,
    );
  }

  public has(kind: Fault['kind']): boolean {
    return this.present.some(({ fault }) => fault.kind === kind);
  }

  /** Lists the items of the faults of a kind. */
  public listItems(kind: 'missing' | 'unusable' | 'nat-address' | 'release'): readonly string[] {
    return this.present.flatMap(({ fault }) => (fault.kind === kind ? [fault.item] : []));
  }

  public sellsBalancers(zone: string): boolean {
    return !this.present.some(({ fault }) => fault.kind === 'no-balancer' && fault.zone === zone);
  }

  /** The statements of the caller's account-wide policies. */
  public get statements(): readonly PolicyStatement[] {
    const ofFaults = this.present.flatMap(({ fault }) => {
      if (fault.kind === 'denied') return [{ Effect: 'Deny', Action: fault.action, Resource: '*' }];
      return fault.kind === 'policy' ? fault.statements : [];
    });
    return this.has('policy') ? ofFaults : [ALLOW_ALL, ...ofFaults];
  }

  /** Returns whether the caller may make a call, and records it if not. */
  public authorize(call: Call): boolean {
    if (isAllowed([...this.statements, ...(this.has('group-admin') ? [ALLOW_ALL] : [])], call)) return true;
    this.deniedActions.add(call.action);
    return false;
  }

  public hasEmptyAnswer(action: string): boolean {
    return this.present.some(({ fault }) => fault.kind === 'empty-answer' && fault.action === action);
  }

  /** How many resources of a type may exist. */
  public quotaOf(type: string): number {
    return Math.min(
      ...this.present.map(({ fault }) =>
        fault.kind === 'quota' && fault.type === type ? fault.most : Infinity,
      ),
    );
  }

  /** Reads a new rule back, as the provider does. If that fails, the rule exists and is tainted. */
  private async awaitRule({ operation, type, id }: Operation): Promise<void> {
    const late = this.list.findLast((fault) => fault.kind === 'late-rules');
    if (late === undefined || operation !== 'create' || type !== 'alicloud_security_group_rule') return;
    const release = this.listItems('release').at(-1) ?? PROVIDER_CALLS_RELEASE;
    if (release.localeCompare(WAITS_FOR_RULES, 'en', { numeric: true }) < 0)
      throw new Error(`ResourceNotfound!!! The rule ${id} is not listed`);
    await setTimeout(late.milliseconds);
  }

  private refuse({ operation, type }: Operation, values: ObjectValue): void {
    if (operation !== 'create') return;
    if (
      type === 'alicloud_instance' &&
      this.isSoldOut(formatValue(values['instance_type']), this.zoneOf(values))
    )
      throw new Error(`${SOLD_OUT.code}: ${SOLD_OUT.message}`);
    const bought = ['category', 'system_disk_category', 'image_id'].map((name) => formatValue(values[name]));
    const unsold = bought.find((each) => !this.isOnSale(each));
    if (unsold !== undefined) throw new Error(`InvalidParameter.NotSupported: ${unsold} is not on sale`);
    const refusal =
      type === 'alicloud_instance' ? refuseInstance(this, values, this.zoneOf(values)) : undefined;
    if (refusal !== undefined) throw new Error(`${refusal.Code}: ${refusal.Message}`);
    if (type === 'alicloud_pvtz_zone' && this.has('no-private-dns'))
      throw new Error('AddZone: the service Private DNS is not activated');
    if (type === 'alicloud_oss_bucket' && this.deletedBuckets.has(formatValue(values['bucket'])))
      throw new Error('BucketAlreadyExists: The requested bucket name is not available.');
    this.refuseNamed(values);
    if (type === 'alicloud_oss_bucket' && this.has('no-oss')) throw new Error('UserDisable');
    for (const { fault } of this.present) {
      if (fault.kind === 'quota' && fault.type === type && this.count(type) >= fault.most)
        throw new Error(`QuotaExceeded: the account has ${fault.most} of ${type}, which is its quota`);
    }
  }

  /** Rejects a new resource for the role, the key or the load balancer zones that it names. */
  private refuseNamed(values: ObjectValue): void {
    const invalid = [...this.listItems('missing'), ...this.listItems('unusable')];
    const isInvalid = (argument: string): boolean => invalid.includes(formatValue(values[argument]));
    if (isInvalid('resource_group_id')) throw new Error('InvalidResourceGroup.NotFound');
    if (isInvalid('ram_role_name')) throw new Error('InvalidRamRole.NotFound');
    if (['kms_key_id', 'system_disk_kms_key_id'].some(isInvalid))
      throw new Error('InvalidParameter.KMSKeyId.NotFound');
    const zones = [
      ...['master_zone_id', 'slave_zone_id'].map((name) => formatValue(values[name])),
      ...objectsOf(values['zone_mappings']).map((mapping) => formatValue(mapping['zone_id'])),
    ];
    if (!zones.every((zone) => this.sellsBalancers(zone)))
      throw new Error('OperationFailed.ZoneResourceLimit');
  }

  private use(matches: (present: { readonly fault: Fault }) => boolean): boolean {
    const found = this.present.find(matches);
    if (found === undefined) return false;
    found.left -= 1;
    if (found.left <= 0) this.present.splice(this.present.indexOf(found), 1);
    return true;
  }
}

function sellsOut(fault: Fault, instanceType: string, zone: string | undefined): boolean {
  return (
    fault.kind === 'no-stock' &&
    (fault.instanceType ?? instanceType) === instanceType &&
    (fault.zone ?? zone) === zone
  );
}
