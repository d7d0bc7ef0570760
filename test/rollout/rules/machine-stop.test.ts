import { IServiceControl, RollOutError } from '../../../lib/rollout/rules/control';
import { withoutMachine } from '../../../lib/rollout/rules/machine-stop';
import { FakeClock } from './fake-clock';

/** Stops the machine of `orders-1` and `cache-1`. Resolves to the recorded actions, followed by any error. */
async function stopped(special: Readonly<Record<string, Partial<IServiceControl>>>): Promise<string[]> {
  const done: string[] = [];
  const note = (text: string) => () => Promise.resolve(void done.push(text));
  const hostOf = (name: string) => {
    const answers = { ready: () => Promise.resolve(undefined), whyDown: () => Promise.resolve(undefined) };
    const steps = { beforeStop: note(`${name} hands over`), restart: note(`${name} restarts`) };
    return {
      name,
      services: [{ name: 'server', ...answers, ...steps, ...special[name] } as IServiceControl],
    };
  };
  const residents = ['orders', 'cache'].map((name) => ({
    host: `${name}-1`,
    group: { name, readyTimeoutSeconds: 10, hosts: [1, 2, 3].map((number) => hostOf(`${name}-${number}`)) },
  }));
  const clock = new FakeClock();
  const io = { print: () => undefined, now: () => clock.now(), pause: (time: number) => clock.pause(time) };
  await withoutMachine(residents, io, note('outage')).catch((error: unknown) =>
    done.push((error as Error).message),
  );
  return done;
}

describe('a machine that groups share', () => {
  it('stops after all its hosts have handed over', async () => {
    expect(await stopped({})).toEqual(['orders-1 hands over', 'cache-1 hands over', 'outage']);
  });

  it('stays as it is while one group needs it', async () => {
    const mayStop = () => Promise.resolve({ answer: 'no', reason: 'has the only copy' } as const);
    expect(await stopped({ 'cache-1': { mayStop } })).toEqual(['cache-1: must not stop: has the only copy']);
    expect(await stopped({ 'cache-3': { ready: () => Promise.resolve('is down') } })).toEqual([
      'cache-1: not stopped, because other hosts are not healthy after 10 s:\n  cache-3: is down',
    ]);
  });

  it('asks a group again after another has waited', async () => {
    let asked = 0;
    const slow = () =>
      Promise.resolve(
        ++asked < 3 ? ({ answer: 'not-yet', reason: 'copies' } as const) : ({ answer: 'yes' } as const),
      );
    const ready = () => Promise.resolve(asked < 3 ? undefined : 'is down');
    expect(await stopped({ 'cache-1': { mayStop: slow }, 'orders-2': { ready } })).toEqual([
      expect.stringContaining('orders-1: not stopped'),
    ]);
  });

  it('undoes the hand-over of one group when that of another fails', async () => {
    const beforeStop = () => Promise.reject(new RollOutError('nobody follows'));
    expect(await stopped({ 'cache-1': { beforeStop } })).toEqual([
      'orders-1 hands over',
      'orders-1 restarts',
      'cache-1: nobody follows',
    ]);
  });
});
