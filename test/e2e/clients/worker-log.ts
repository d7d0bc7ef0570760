import { DelayedMessage } from '../../../examples/clients/delay-queue';
import { FINISHED, WorkerPlan } from './mortal-worker';
import { ClientProcess, RedisClients } from './redis-clients';

/** One delivery that a worker process has handled. */
export interface Handling {
  readonly id: string;
  readonly attempt: number;
  readonly lateMilliseconds: number;
  /** Whether its worker died before it knew that the batch was finished. */
  readonly unfinished: boolean;
}

export function startWorker(clients: RedisClients, plan: WorkerPlan): ClientProcess {
  return clients.start('test/e2e/clients/mortal-worker', [JSON.stringify(plan)]);
}

/** Creates a message whose body is the earliest time at which it may be delivered. */
export function timed(id: string, delayMilliseconds: number): DelayedMessage {
  return { id, body: String(Date.now() + delayMilliseconds), delayMilliseconds };
}

/** Collects the deliveries of all workers by message id, in the order of the attempts. */
export function ledgerOf(workers: readonly ClientProcess[]): Map<string, Handling[]> {
  const handlings = workers.flatMap((worker) => {
    const lines = worker.lines();
    const lastFinished = lines.lastIndexOf(FINISHED);
    return lines.flatMap((line, index) => {
      if (line === FINISHED) return [];
      const [id = '', attempt, late] = line.split(' ');
      return {
        id,
        attempt: Number(attempt),
        lateMilliseconds: Number(late),
        unfinished: index > lastFinished,
      };
    });
  });
  const ledger = new Map<string, Handling[]>();
  for (const handling of handlings.sort((one, other) => one.attempt - other.attempt))
    ledger.set(handling.id, [...(ledger.get(handling.id) ?? []), handling]);
  return ledger;
}

/** The deliveries that were repeated later. */
export function repeatedIn(ledger: ReadonlyMap<string, readonly Handling[]>): Handling[] {
  return [...ledger.values()].flatMap((handlings) => handlings.slice(0, -1));
}
