import { setTimeout } from 'node:timers/promises';
import { answerOf } from './answers';
import { Cloud } from './cloud';
import { identifierOf, seedOf } from './identifiers';
import { interruptionOf, isUnseen } from './interruptions';
import { JournalEntry, Operation } from './journal';
import { planResource } from './plan';
import { partsOf } from './references';
import { deletionError, rejectionsOf } from './rules';
import { Block } from './schema';
import { ObjectValue, asNonEmptyString } from './values';

/** The cloud merges identical rules into one, so creating a duplicate is not an error. */
const MERGED_RESOURCE_TYPES = ['alicloud_security_group_rule'];
const TIMEOUT_MILLISECONDS = 3000;
const RETRY_MILLISECONDS = 20;

/**
 * Called during an operation with the resource's planned values, or its previous values for a delete. The
 * operation waits for the hook, and fails if the hook throws.
 */
export type Hook = (operation: Operation, values: ObjectValue) => Promise<void> | void;

/** The points at which other code can hook into Terraform's operations. */
export interface Hooks {
  /** Runs before the operation. If it fails, nothing has changed. */
  readonly before?: Hook;
  /**
   * Runs while an instance is stopped for an update. If it fails, the instance stays stopped and unchanged.
   */
  readonly whileStopped?: Hook;
  /**
   * Runs after a create or update. If it fails, the change has still happened, and Terraform taints a newly
   * created resource.
   */
  readonly after?: Hook;
  /** Runs after a resource has been deleted. */
  readonly deleted?: Hook;
}

/** The cloud completed the operation and then reported a failure. */
export class HalfDone extends Error {
  public constructor(
    message: string,
    public readonly values: ObjectValue,
  ) {
    super(message);
  }
}

/** Performs the operations of a Terraform apply, and records them in the journal. */
export class Operations {
  public constructor(
    private readonly cloud: Cloud,
    private readonly hooks: Hooks,
    public readonly journal: JournalEntry[] = [],
    private readonly started = performance.now(),
  ) {}

  /** Returns the operations for another region, which share this journal. */
  public forCloud(cloud: Cloud): Operations {
    return new Operations(cloud, this.hooks, this.journal, this.started);
  }

  /** @throws Error when the cloud's API would reject the request, or when a hook throws */
  public async create(type: string, block: Block, planned: ObjectValue): Promise<ObjectValue> {
    const { changed } = planResource(type, block, null, planned);
    const operation = { operation: 'create', type, id: '', name: nameOf(type, planned), changed } as const;
    return this.runWithJournal(operation, planned, async () => {
      this.refuse(type, planned);
      const id = identifierOf(type, block, planned, this.cloud.nextOccurrence(seedOf(type, block, planned)));
      if (!MERGED_RESOURCE_TYPES.includes(type) && this.cloud.get(type, id) !== undefined) {
        throw new Error(`${type} ${id} already exists`);
      }
      const values = answerOf(this.cloud, type, block, id, planned);
      this.cloud.put({ type, id, values });
      await this.runAfterHook({ ...operation, id }, values);
      return values;
    });
  }

  /** @throws Error when the cloud's API would reject the request, or when a hook throws */
  public async update(
    type: string,
    block: Block,
    prior: ObjectValue,
    planned: ObjectValue,
  ): Promise<ObjectValue> {
    const { changed } = planResource(type, block, prior, planned);
    const id = asNonEmptyString(prior['id']) ?? '';
    const interruption = prior['status'] === 'Stopped' ? undefined : interruptionOf(type, changed);
    const operation = {
      operation: 'update',
      type,
      id,
      name: nameOf(type, planned),
      changed,
      ...(interruption === undefined ? {} : { interruption }),
      ...(isUnseen(type, changed, planned) ? { unseen: true } : {}),
    } as const;
    return this.runWithJournal(operation, planned, async () => {
      if (this.cloud.get(type, id) === undefined) throw new Error(`${type} ${id} does not exist`);
      this.refuse(type, planned, id);
      if (interruption === 'stopped') {
        this.cloud.change(type, id, { status: 'Stopped' });
        await this.hooks.whileStopped?.(operation, planned);
      }
      const values = answerOf(this.cloud, type, block, id, planned);
      this.cloud.put({ type, id, values });
      await this.runAfterHook(operation, values);
      return values;
    });
  }

  /** @throws Error when the cloud's API would reject the request, or when a hook throws */
  public async delete(type: string, prior: ObjectValue): Promise<void> {
    const id = asNonEmptyString(prior['id']) ?? '';
    const operation = { operation: 'delete', type, id, name: nameOf(type, prior), changed: [] } as const;
    await this.runWithJournal(operation, prior, async () => {
      await this.untilDeletable(type, id);
      for (const part of partsOf(this.cloud, type, id)) this.cloud.remove(part.type, part.id);
      this.cloud.remove(type, id);
      await this.hooks.deleted?.(operation, prior);
      return prior;
    });
  }

  /**
   * Like the provider, retries while another resource depends on this one, since that may be deleted soon.
   */
  private async untilDeletable(type: string, id: string): Promise<void> {
    const deadline = performance.now() + TIMEOUT_MILLISECONDS;
    for (;;) {
      const rejection = deletionError(this.cloud, type, id);
      if (rejection === undefined) return;
      if (!rejection.startsWith('DependencyViolation') || performance.now() > deadline)
        throw new Error(rejection);
      await setTimeout(RETRY_MILLISECONDS);
    }
  }

  private async runAfterHook(operation: Operation, values: ObjectValue): Promise<void> {
    try {
      await this.hooks.after?.(operation, values);
    } catch (error) {
      throw new HalfDone(messageOf(error), values);
    }
  }

  private refuse(type: string, values: ObjectValue, id?: string): void {
    const [first] = rejectionsOf(this.cloud, type, values, id);
    if (first !== undefined) throw new Error(first);
  }

  private async runWithJournal(
    operation: Operation,
    wanted: ObjectValue,
    act: () => Promise<ObjectValue>,
  ): Promise<ObjectValue> {
    const startedAt = this.now();
    const write = (values: ObjectValue, failure: { readonly error?: string }) => {
      const id = asNonEmptyString(values['id']) ?? operation.id;
      this.journal.push({ ...operation, id, startedAt, endedAt: this.now(), ...failure });
    };
    try {
      await this.hooks.before?.(operation, wanted);
      const values = await act();
      write(values, {});
      return values;
    } catch (error) {
      write(error instanceof HalfDone ? error.values : {}, { error: messageOf(error) });
      throw error;
    }
  }

  private now(): number {
    return performance.now() - this.started;
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Returns the resource's name, preferring its own name attribute (`instance_name`) to others (`host_name`).
 */
function nameOf(type: string, values: ObjectValue): string {
  const names = Object.keys(values).filter((name) => name === 'name' || name.endsWith('_name'));
  const own = names.filter((name) => type.endsWith(`_${name.replace(/_?name$/, '')}`));
  return (
    [...own, ...names].map((name) => asNonEmptyString(values[name])).find(Boolean) ??
    asNonEmptyString(values['id']) ??
    ''
  );
}
