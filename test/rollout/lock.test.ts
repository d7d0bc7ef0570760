import { Holder, ownHolder } from '../../lib/rollout/lock/holder';
import { ILockStore, Lock } from '../../lib/rollout/lock/lock';

const RESTART = { command: 'restart' };
const SINCE = '2026-12-30T03:04:05.000Z';

class Store implements ILockStore {
  public readonly entries = new Map<string, Holder>();
  public isDown = false;

  public exchange(own: Holder): Promise<readonly Holder[]> {
    if (this.isDown) return Promise.reject(new Error('no answer'));
    return Promise.resolve([...this.entries.set(own.id, own).values()]);
  }

  public remove(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.entries.delete(id);
    return Promise.resolve();
  }
}

/**
 * Sets up two hosts, of which the first is down. `other` holds the lock, and releases it after
 * `releasesAfter` pauses.
 */
function setUp(other?: Partial<Holder>, releasesAfter = Infinity) {
  const [down, store] = [new Store(), new Store()];
  down.isDown = true;
  const holder = {
    ...ownHolder({ scope: 'prod' }),
    who: 'ops@laptop',
    computer: 'other',
    since: SINCE,
    ...other,
  };
  if (other !== undefined) store.entries.set(holder.id, holder);
  const printed: string[] = [];
  const aborted: string[] = [];
  let pauses = 0;
  const pause = (): Promise<void> => store.remove(++pauses >= releasesAfter ? [holder.id] : []);
  const io = { print: (line: string) => printed.push(line), now: () => Date.now() + pauses * 60_000, pause };
  const lock = new Lock('prod', [down, store], io, (reason) => aborted.push(reason));
  return { lock, store, holder, printed, aborted };
}

const hasWaited = (waited: boolean): Promise<boolean> => Promise.resolve(waited);

describe('the lock', () => {
  it('fails a command, and names the holder on another computer', async () => {
    const { lock, store } = setUp({ command: 'drill', pid: 7 });
    await expect(lock.hold(RESTART, hasWaited)).rejects.toThrow(
      'locked by cdktf-brokers drill by ops@laptop (process 7), since 2026-12-30 03:04:05 UTC',
    );
    expect(store.entries.size).toBe(1);
  });

  it('makes a deploy wait, and prints the holder once', async () => {
    const { lock, printed } = setUp({}, 10);
    expect(await lock.hold({}, hasWaited)).toBe(true);
    expect(printed).toEqual([expect.stringContaining('held by a deploy by ops@laptop')]);
  });

  it('makes a deploy give up after an hour', async () => {
    await expect(setUp({}).lock.hold({}, hasWaited)).rejects.toThrow('locked by a deploy');
  });

  const { computer } = ownHolder({ scope: 'prod' });
  it.each([
    ['another deployment', { scope: 'test' }, RESTART],
    ['another step of the same deploy', { computer }, {}],
    ['a dead process of this computer', { computer, command: 'drill', pid: 2 ** 30 }, RESTART],
  ])('does not wait for %s', async (_, other, claim) => {
    expect(await setUp(other).lock.hold(claim, hasWaited)).toBe(false);
  });

  it.each([
    ['a reboot of another deployment', { scope: 'test', command: 'reboot', isMachineWide: true }, RESTART],
    ['a serial step of the same deploy', { computer, isSerial: true }, { isSerial: true }],
    ['a command of this computer', { computer, command: 'drill' }, {}],
  ])('waits for %s', async (_, other, claim) => {
    expect(await setUp(other, 5).lock.hold(claim, hasWaited)).toBe(true);
  });

  it('is released when the work fails', async () => {
    const { lock, store } = setUp();
    await expect(lock.hold(RESTART, () => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
    expect(store.entries.size).toBe(0);
  });

  it('ends a holder that has reached no host for so long that another has taken over', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { lock, store, holder, aborted } = setUp();
    await lock.hold(RESTART, async () => {
      store.isDown = true;
      await vi.advanceTimersByTimeAsync(100_000);
      store.entries.set(holder.id, holder);
      store.isDown = false;
      await vi.advanceTimersByTimeAsync(30_000);
    });
    expect(aborted).toEqual([expect.stringContaining('the lock has expired, and is now held by a deploy')]);
  });
});
