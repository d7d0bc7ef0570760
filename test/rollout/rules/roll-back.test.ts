import { RollOutError } from '../../../lib/rollout/rules/control';
import { FakeGroup } from './fake-group';

const GOOD = { files: { '/x.conf': 'good' }, settings: { memoryMiB: '512' } };
const RESTORED = 'It runs with its previous files and settings again. Correct the change, and deploy again.';

/**
 * Deploys three hosts, whose services exit once a second while they are down. Tracks their copies.
 * @param exitsAfter counts the exits of a service that runs
 */
async function serving(
  exitsAfter = (_seconds: number) => 0,
): Promise<{ readonly group: FakeGroup; readonly copies: Set<string> }> {
  const group = await new FakeGroup(['a', 'b', 'c']).declare(GOOD).deployed();
  const copies = new Set<string>();
  for (const host of ['a', 'b', 'c']) {
    const service = group.service(host);
    const keepPrevious = () => {
      const { files, settings } = structuredClone(service.container ?? GOOD);
      copies.add(host);
      return Promise.resolve({
        countExits: () => {
          const { running = false, startedAt = 0 } = service.container ?? {};
          const seconds = (group.clock.now() - startedAt) / 1000;
          return Promise.resolve(running ? exitsAfter(seconds) : seconds);
        },
        restore: () => {
          const restarted = { files, read: files, settings, running: true, drained: false, due: new Map() };
          Object.assign(service.container ?? {}, restarted, { startedAt: group.clock.now() });
          return Promise.resolve();
        },
        uninstall: () =>
          Promise.resolve(void Object.assign(service.container ?? {}, { files, due: new Map() })),
        discard: () => Promise.resolve(void copies.delete(host)),
      });
    };
    Object.assign(service, { keepPrevious });
  }
  return { group, copies };
}

describe('a service that crashes after a change', () => {
  it.each([
    ['of files', { files: { '/x.conf': 'crash' } }],
    ['of its container', { files: { '/x.conf': 'crash' }, settings: { memoryMiB: '64' } }],
  ])('%s is rolled back before the timeout, and the deploy fails with its error', async (_, change) => {
    const { group, copies } = await serving();
    const began = group.clock.now();
    expect(await group.declare(change).failure()).toBe(`container a has exited\n${RESTORED}`);
    expect(group.clock.now() - began).toBeLessThan(30_000);
    expect(group.service('a').isUp()).toBe(true);
    expect(group.service('a').container).toMatchObject(GOOD);
    expect([group.stopped, copies.size]).toEqual([['a'], 0]);
  });

  it('is rolled back at once if its start fails', async () => {
    const { group } = await serving();
    const service = group.service('a');
    service.instead['restart'] = () => {
      Object.assign(service.container ?? {}, { running: false });
      throw new RollOutError('no journal');
    };
    expect(await group.declare({ files: { '/x.conf': 'other' } }).failure()).toBe(
      `a: no journal\n${RESTORED}`,
    );
  });

  it('is rolled back before another host stops, if it passes a health check between its crashes', async () => {
    const { group } = await serving((seconds) => Math.floor(seconds / 4));
    const failure = await group.declare({ files: { '/x.conf': 'flaps' } }).failure();
    expect(failure).toBe(`a: it exits repeatedly\n${RESTORED}`);
    expect([group.stopped, group.service('a').isUp()]).toEqual([['a'], true]);
    expect(group.service('b').container).toMatchObject(GOOD);
  });

  it('reports both errors if the previous state does not help', async () => {
    const { group } = await serving();
    const service = group.service('a');
    const ready = service.ready.bind(service);
    service.ready = (query) => (group.stopped.length > 0 ? Promise.resolve('has no disk') : ready(query));
    expect(await group.declare({ files: { '/x.conf': 'crash' } }).failure()).toMatch(
      /^container a has exited\nIts previous files and settings have not helped: [^]*has no disk/,
    );
  });
});

it('a service that runs, but is slow to become healthy, keeps its change', async () => {
  const { group, copies } = await serving();
  expect(await group.declare({ files: { '/x.conf': 'hang' } }).failure()).toContain('not healthy after 60 s');
  expect([group.service('a').has('hang'), copies.size]).toEqual([true, 0]);
});

it.each([0, 2])('a change that works after %i exits leaves no copy', async (exits) => {
  const { group, copies } = await serving(() => exits);
  await group.declare({ files: { '/x.conf': 'better' } }).run();
  expect([group.stopped.length, copies.size]).toEqual([3, 0]);
});
