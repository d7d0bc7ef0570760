// A worker of a delay queue that prints what it does, and kills itself with SIGKILL at a chosen point.
import { writeSync } from 'node:fs';
import { setImmediate as turn, setTimeout as pause } from 'node:timers/promises';
import { DelayQueue, DelayQueueOptions, Lease } from '../../../examples/clients/delay-queue';
import { redisOfEnvironment } from '../../../examples/clients/redis';

/**
 * The phases of a batch. During `taking` and `finishing`, the script has been sent to the server but its
 * reply has not been read.
 */
export const PHASES = ['taking', 'taken', 'working', 'prolonged', 'worked', 'finishing', 'finished'] as const;

/** The worker's only argument, as JSON. */
export interface WorkerPlan {
  readonly queue: string;
  readonly options: DelayQueueOptions & { readonly leaseMilliseconds: number };
  /** When the worker kills itself. @default it runs until SIGTERM */
  readonly death?: {
    readonly phase: (typeof PHASES)[number];
    /** How many batches the worker finishes before it kills itself. */
    readonly batches: number;
    /** Percentage of the batch that is done if the worker dies while working, from 0 to 99. */
    readonly percent: number;
  };
}

/** Printed after a batch is finished. The other lines are `ID ATTEMPT MILLISECONDS_LATE`. */
export const FINISHED = 'finished';

async function main({ queue, options, death }: WorkerPlan): Promise<void> {
  let batches = 0;
  let fatalId: string | undefined;
  const isDue = (phase: (typeof PHASES)[number]): boolean =>
    death?.phase === phase && batches >= death.batches;
  const reach = (phase: (typeof PHASES)[number]): void => {
    if (isDue(phase)) process.kill(process.pid, 'SIGKILL');
  };
  /** Waits one event loop turn first, because only then does the client write to its socket. */
  const sent = async <T>(phase: (typeof PHASES)[number], answer: Promise<T>): Promise<T> => {
    await turn();
    reach(phase);
    return answer;
  };

  class MortalQueue extends DelayQueue {
    public override async take(): Promise<Lease> {
      const lease = await sent('taking', super.take());
      const { deliveries } = lease;
      if (deliveries.length > 0) reach('taken');
      fatalId = deliveries[Math.floor((deliveries.length * (death?.percent ?? 0)) / 100)]?.id;
      return lease;
    }

    public override async finish(lease: Lease): Promise<void> {
      reach('worked');
      await sent('finishing', super.finish(lease));
      writeSync(1, `${FINISHED}\n`);
      reach('finished');
      batches += 1;
    }
  }

  const redis = await redisOfEnvironment();
  const stop = new AbortController();
  process.once('SIGTERM', () => {
    stop.abort();
  });
  await new MortalQueue(redis, queue, options).consume(async ({ id, body, attempt }) => {
    if (id === fatalId) {
      reach('working');
      if (isDue('prolonged')) await pause(options.leaseMilliseconds / 2);
      reach('prolonged');
    }
    writeSync(1, `${id} ${attempt} ${Date.now() - Number(body)}\n`);
  }, stop.signal);
  await redis.close();
}

if (require.main === module) void main(JSON.parse(process.argv[2] ?? '') as WorkerPlan);
