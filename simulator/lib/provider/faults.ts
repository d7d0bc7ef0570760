import { Operation } from './journal';
import { Hooks } from './operations';
import { ObjectValue, spelled } from './values';

/** How long the provider waits before it makes a request again that was throttled. */
const RETRY_MILLISECONDS = 1000;
/** Nobody can tell a request that ended like this from one that never arrived. */
const LOST =
  'the answer was lost: context deadline exceeded (Client.Timeout exceeded while awaiting headers)';

/** How the cloud refuses what it has no machine for. */
export const SOLD_OUT = {
  code: 'OperationDenied.NoStock',
  message:
    'The requested resource is sold out in the specified zone; try other types of resources or other regions and zones.',
};

/** Trouble that the cloud is to have. */
export type Fault =
  | {
      /** Instances can neither be made nor get another type: they are sold out. */
      readonly kind: 'no-stock';
      /** @default all types */
      readonly instanceType?: string;
      /** How many are refused. @default all, until the fault is cleared */
      readonly times?: number;
    }
  | {
      /** New instances count as running, and never boot. */
      readonly kind: 'no-boot';
      /** How many instances. */
      readonly times: number;
    }
  | {
      /** Only so many resources of a type can exist. */
      readonly kind: 'quota';
      /** E.g. `alicloud_instance`. */
      readonly type: string;
      readonly most: number;
    }
  | {
      /** Requests are refused for being too many, and made again by whoever made them. */
      readonly kind: 'throttling';
      /** How many are refused. */
      readonly times: number;
    }
  | {
      /** Every request takes longer. */
      readonly kind: 'latency';
      readonly milliseconds: number;
    }
  | {
      /** Requests are carried out, and nobody hears of it. */
      readonly kind: 'lost-answer';
      /** How many answers are lost. */
      readonly times: number;
    };

/** The trouble that a simulated cloud has at the moment. */
export class Faults {
  private readonly present: { readonly fault: Fault; left: number }[] = [];

  /** @param count how many resources of a type exist */
  public constructor(private readonly count: (type: string) => number) {}

  /** What was added and has not passed, with the number of times that are left. */
  public get list(): readonly Fault[] {
    return this.present.map(({ fault, left }) => (left === Infinity ? fault : { ...fault, times: left }));
  }

  public add(fault: Fault): void {
    this.present.push({ fault, left: 'times' in fault ? (fault.times ?? Infinity) : Infinity });
  }

  public clear(): void {
    this.present.length = 0;
  }

  /** Hooks that have Terraform's requests meet the trouble, around others. */
  public around(hooks: Hooks): Hooks {
    const losing = (hook: Hooks['after']): NonNullable<Hooks['after']> => {
      return async (operation, values) => {
        await hook?.(operation, values);
        if (this.takes('lost-answer')) throw new Error(LOST);
      };
    };
    return {
      ...hooks,
      before: async (operation, values) => {
        await this.delay();
        while (this.takes('throttling')) await pause(RETRY_MILLISECONDS);
        this.refuse(operation, values);
        await hooks.before?.(operation, values);
      },
      after: losing(hooks.after),
      deleted: losing(hooks.deleted),
    };
  }

  /** Waits for as long as requests take longer. */
  public async delay(): Promise<void> {
    for (const { fault } of this.present) if (fault.kind === 'latency') await pause(fault.milliseconds);
  }

  /** Whether a request meets such a fault, which then is used up once more. */
  public takes(kind: 'throttling' | 'lost-answer' | 'no-boot'): boolean {
    return this.use(({ fault }) => fault.kind === kind);
  }

  /** Whether an instance cannot get this type, which is then refused once more. */
  public isSoldOut(instanceType: string): boolean {
    return this.use(
      ({ fault }) => fault.kind === 'no-stock' && (fault.instanceType ?? instanceType) === instanceType,
    );
  }

  private refuse({ operation, type }: Operation, values: ObjectValue): void {
    if (operation !== 'create') return;
    if (type === 'alicloud_instance' && this.isSoldOut(spelled(values['instance_type'])))
      throw new Error(`${SOLD_OUT.code}: ${SOLD_OUT.message}`);
    for (const { fault } of this.present) {
      if (fault.kind === 'quota' && fault.type === type && this.count(type) >= fault.most)
        throw new Error(`QuotaExceeded: the account has ${fault.most} of ${type}, which is its quota`);
    }
  }

  private use(matches: (present: { readonly fault: Fault }) => boolean): boolean {
    const found = this.present.find(matches);
    if (found === undefined) return false;
    found.left -= 1;
    if (found.left <= 0) this.present.splice(this.present.indexOf(found), 1);
    return true;
  }
}

function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
