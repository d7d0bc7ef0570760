/**
 * Prevents deploys and commands from running at the same time, on any computer. The hosts store the lock.
 * A process writes its entry on all hosts that answer, and then reads the other entries. Of two processes
 * that share a host, at least one therefore sees the other.
 */
import { randomInt } from 'node:crypto';
import { AgentError } from '../agent/engine';
import { RollOutIo } from '../rules/control';
import { Claim, describeHolder, excludes, hasEnded, Holder, ownHolder } from './holder';

/** An entry that is not renewed for this long is ignored. The clock is that of its host. */
export const EXPIRY_SECONDS = 90;
const RENEW_SECONDS = 30;
/** How long to wait for another holder. */
const TIMEOUT_SECONDS = 3600;
/** Two commands that start together both back off. Each tries this many times, with a random pause. */
const COMMAND_TRIES = 3;
const PAUSE_MILLISECONDS = { first: 500, longest: 15_000 };

/** A place that stores entries, such as a machine. A call may fail, since any host may be down. */
export interface ILockStore {
  /** Writes or renews the entry of `own`. Then lists the entries that have not expired. */
  exchange(own: Holder): Promise<readonly Holder[]>;
  remove(ids: readonly string[]): Promise<void>;
}

/** The lock of one deployment. */
export class Lock {
  /** @param abort ends this process, which has lost the lock. That is safe at any time */
  public constructor(
    private readonly scope: string,
    private readonly stores: readonly ILockStore[],
    private readonly io: RollOutIo,
    private readonly abort: (reason: string) => void = exitWith,
  ) {}

  /**
   * Runs `work` under the lock. A deploy waits for it. A command waits only for other deployments.
   * @param work receives whether it had to wait for another holder
   * @throws AgentError that names the holder
   */
  public async hold<Result>(
    claim: Omit<Claim, 'scope'>,
    work: (hasWaited: boolean) => Promise<Result>,
  ): Promise<Result> {
    const { own, hasWaited } = await this.acquire({ ...claim, scope: this.scope });
    let [renewal, renewedAt] = [Promise.resolve(), this.io.now()];
    const renew = async (): Promise<void> => {
      // A computer that has slept, or has reached no host, may have been replaced.
      const mayHaveExpired = this.io.now() - renewedAt > EXPIRY_SECONDS * 1000;
      const { rival, isStored } = await this.exchange(own);
      if (isStored) renewedAt = this.io.now();
      if (mayHaveExpired && rival !== undefined)
        this.abort(`Stopped: the lock has expired, and is now held by ${describeHolder(rival)}.`);
    };
    // A machine that reboots answers late, and must not delay the renewal on the others.
    const timer = setInterval(() => {
      renewal = Promise.all([renewal, renew()]).then(() => undefined);
    }, RENEW_SECONDS * 1000);
    try {
      return await work(hasWaited);
    } finally {
      clearInterval(timer);
      await renewal;
      await this.remove([own.id]);
    }
  }

  private async acquire(claim: Claim): Promise<{ readonly own: Holder; readonly hasWaited: boolean }> {
    const deadline = this.io.now() + TIMEOUT_SECONDS * 1000;
    const named = new Set<string>();
    for (let tries = 1; ; tries++) {
      const own = ownHolder(claim);
      const { rival } = await this.exchange(own);
      if (rival === undefined) return { own, hasWaited: tries > 1 };
      await this.remove([own.id]);
      const waits = claim.command === undefined || rival.scope !== claim.scope;
      if (waits ? this.io.now() > deadline : tries === COMMAND_TRIES) {
        throw new AgentError(
          `The cluster is locked by ${describeHolder(rival)}. Try again when that has finished. ` +
            `If its process is dead, the lock expires within ${EXPIRY_SECONDS} s.`,
        );
      }
      const process = `${rival.computer} ${rival.pid}`;
      if (waits && !named.has(process))
        this.io.print(`waiting for the lock, which is held by ${describeHolder(rival)}`);
      named.add(process);
      const pause = Math.min(PAUSE_MILLISECONDS.first * tries, PAUSE_MILLISECONDS.longest);
      await this.io.pause(randomInt(pause / 2, pause));
    }
  }

  /** Writes `own`, and finds the oldest holder that excludes it. */
  private async exchange(
    own: Holder,
  ): Promise<{ readonly rival: Holder | undefined; readonly isStored: boolean }> {
    const answers = await Promise.allSettled(this.stores.map((store) => store.exchange(own)));
    const all = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
    const ended = all.filter((other) => hasEnded(own, other));
    if (ended.length > 0) await this.remove([...new Set(ended.map(({ id }) => id))]);
    const [rival] = all
      .filter((other) => !ended.includes(other) && excludes(own, other))
      .sort((one, other) => one.since.localeCompare(other.since));
    return { rival, isStored: all.some(({ id }) => id === own.id) };
  }

  private async remove(ids: readonly string[]): Promise<void> {
    await Promise.allSettled(this.stores.map((store) => store.remove(ids)));
  }
}

function exitWith(reason: string): void {
  console.error(reason);
  process.exit(1);
}
