/** Decides from measured amounts whether work advances, and describes them. */
import { formatBytes } from '../../core/model/text/sizes';

/** How far a server is with one task, such as loading its data. */
export interface Amount {
  /** Names the server and the task. It is the same in every measurement of that task. */
  readonly task: string;
  /** `bytes`, or the plural of what is counted. */
  readonly unit: string;
  readonly done: number;
  /** @default the software does not know it */
  readonly left?: number;
}

const MAX_DESCRIBED = 4;

/** Compares each task with its best measurement, so that work that starts over does not count again. */
export class AmountHistory {
  private readonly tasks = new Map<string, { readonly best: number; readonly initial: number }>();

  /** Returns whether any task is further than ever before. */
  public record(amounts: readonly Amount[]): boolean {
    return amounts.map((amount) => this.recordTask(amount)).includes(true);
  }

  private recordTask({ task, unit, done, left }: Amount): boolean {
    const key = JSON.stringify([task, unit, left === undefined]);
    // A replica that copies more slowly than clients write gets more done, and never finishes.
    const distance = left ?? -done;
    const known = this.tasks.get(key);
    // Much more work than at first is new work, such as an added replica. A loop cannot keep doubling it.
    if (known === undefined || (left !== undefined && left > 2 * known.initial)) {
      this.tasks.set(key, { best: distance, initial: distance });
      return false;
    }
    this.tasks.set(key, { ...known, best: Math.min(known.best, distance) });
    return distance < known.best;
  }
}

/** Describes the tasks that are unfinished and have an amount, on one line. It is empty without any. */
export function describeAmounts(amounts: readonly Amount[]): string {
  const texts = amounts
    .filter(({ done, left }) => (left ?? done) !== 0)
    .map(
      ({ task, unit, done, left }) =>
        `${task}: ${formatAmount(done, unit)} done${left === undefined ? '' : `, ${formatAmount(left, unit)} left`}`,
    );
  const more = texts.splice(MAX_DESCRIBED).length;
  return [...texts, ...(more > 0 ? [`${more} more`] : [])].join('; ');
}

function formatAmount(count: number, unit: string): string {
  return unit === 'bytes' ? formatBytes(count) : `${count.toLocaleString('en-US')} ${unit}`;
}
