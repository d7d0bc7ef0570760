import { pause } from '../../../lib/rollout/agent/engine/engine';
import { Fault, IGroupControl, IServiceControl } from '../../../lib/rollout/rules/control';
import { recordOutput, withProgress } from '../../../lib/rollout/rules/progress';
import { awaitHealthy } from '../../../lib/rollout/rules/readiness';
import { rollOut } from '../../../lib/rollout/rules/roll-out';
import { targetsOf } from '../../../lib/rollout/rules/targets';

let printed: string[];
const io = { print: (line: string) => void printed.push(line), now: () => Date.now(), pause };
const take = (seconds: number) => () => pause(seconds * 1000).then(() => '');

async function finish(work: Promise<unknown>): Promise<readonly string[]> {
  await Promise.all([work, vi.runAllTimersAsync()]);
  return printed;
}

beforeEach(() => {
  printed = [];
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

describe('the wait for a host that starts', () => {
  const WAITING: Fault = { causes: [{ name: 'waiting' }], isOutOfService: false };

  function wait(isNew: boolean, seconds: number, fault = WAITING, down?: string): Promise<readonly string[]> {
    const readyAt = Date.now() + seconds * 1000;
    const service: Pick<IServiceControl, 'name' | 'fault' | 'ready' | 'whyDown'> = {
      ...{ name: 'broker', fault, whyDown: () => Promise.resolve(down) },
      ready: () => Promise.resolve(Date.now() < readyAt ? 'no leader' : undefined),
    };
    const hosts = [{ name: 'mq-1', services: [service as IServiceControl] }];
    const measureProgress = () => Promise.resolve([{ task: 'mq-1 is reading', unit: 'bytes', done: 0 }]);
    const group: IGroupControl = { name: 'mq', hosts, readyTimeoutSeconds: 100, isNew, measureProgress };
    return finish(awaitHealthy({ group, io }, targetsOf(group), false));
  }

  it('says only that in a first deploy', async () => {
    expect(await wait(true, 20)).toEqual([
      '0.0 s mq-1: starting',
      'mq-1: not ready yet (15 s): starting',
      'mq-1: healthy after 20.0 s',
    ]);
  });

  it('gives the reason after half of the timeout', async () => {
    expect(await wait(true, 55)).toContain('50.0 s mq-1: no leader');
  });

  it('gives the reason at once in a later deploy, and no amount of zero', async () => {
    expect((await wait(false, 20)).slice(0, 2)).toEqual([
      '0.0 s mq-1: no leader',
      'mq-1: not ready yet (15 s): no leader',
    ]);
  });

  it('gives the reason at once if waiting cannot help', async () => {
    const full = { ...WAITING, causes: [{ name: 'disk-full' }] };
    expect((await wait(true, 5, full))[0]).toBe('0.0 s mq-1: no leader');
  });

  it('reports a container that is down at once', async () => {
    expect((await wait(true, 5, WAITING, 'mq-1 keeps restarting'))[0]).toBe('0.0 s mq-1 keeps restarting');
  });
});

describe('progress', () => {
  it('names the step of a roll-out, and says how far it is', async () => {
    const group: IGroupControl = {
      name: 'mq',
      hosts: [],
      readyTimeoutSeconds: 60,
      resumed: true,
      // Ends between two ticks of the progress timer, so that their order does not matter.
      joined: take(32.5),
      describeProgress: () => Promise.resolve('7 queues'),
      settle: take(20),
    };
    expect(await finish(rollOut(group, io))).toEqual([
      'mq: still applying declarations and placing replicas (15 s): 7 queues',
      'mq: still rebalancing (13 s): 7 queues',
    ]);
  });

  it('is not shown while other lines are', async () => {
    expect(
      await finish(withProgress(io, 'busy', () => take(10)().then(recordOutput).then(take(10)))),
    ).toEqual([]);
  });

  it.each([
    ['fails', () => Promise.reject(new Error('no answer')), ['busy (15 s)']],
    ['hangs', take(100), ['busy (30 s)']],
  ])('goes on if the question for details %s', async (_, ask, lines) => {
    expect(await finish(withProgress(io, 'busy', take(40), ask))).toEqual(lines);
  });

  it('repeats a line only with other details', async () => {
    const details = ['2 left', '2 left', '', '2 left', '1 left'];
    const describe = (): Promise<string> => Promise.resolve(details.shift() ?? '');
    expect(await finish(withProgress(io, 'busy', take(100), describe))).toEqual([
      'busy (15 s): 2 left',
      'busy (75 s): 1 left',
    ]);
  });

  it('slows down to one line a minute', async () => {
    const describe = (): Promise<string> => Promise.resolve(`${printed.length} done`);
    expect((await finish(withProgress(io, 'busy', take(400), describe))).slice(-3)).toEqual([
      'busy (285 s): 18 done',
      'busy (300 s): 19 done',
      'busy (360 s): 20 done',
    ]);
  });
});
