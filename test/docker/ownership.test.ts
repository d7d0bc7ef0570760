import { begin, isOwn } from '../../lib/docker/agent/ownership';
import { FakeEngine } from './fake-engine';
import { confirmAsAdvised } from '../confirm-as-advised';

const LABELS = { 'cdktf-brokers.stack': 'local', 'cdktf-brokers.network': 'brokers' };
const REQUEST = { labels: LABELS, network: 'brokers' };

/** An engine with the resources that a deployment of the stack leaves behind when its state is lost. */
const used = (): FakeEngine =>
  new FakeEngine((line) => {
    if (line.startsWith('ps ')) return { stdout: 'rabbitmq-1 rabbitmq-1 rabbitmq\nproxy-1 proxy-1 proxy\n' };
    if (line.startsWith('network ls')) return { stdout: 'brokers\n' };
    if (line.startsWith('volume ls')) return { stdout: 'rabbitmq-1-data\n' };
    return undefined;
  });

afterEach(() => {
  vi.unstubAllEnvs();
});

describe('the first deploy from a state', () => {
  it('takes over with the entries that its errors print, but not a second time', async () => {
    const attempt = (networkId: string, confirmed: object): Promise<string> => {
      vi.stubEnv('BROKERS_INPUT', JSON.stringify({ confirmed }));
      const engine = new FakeEngine((line) => {
        if (line.startsWith('ps ')) return { stdout: 'cache-1-backup cache-1 cache\n' };
        if (line.startsWith('network ls')) return { stdout: 'brokers\n' };
        return line.startsWith('network inspect') ? { stdout: networkId } : undefined;
      });
      return begin(engine, REQUEST, 'local').then(() => '', String);
    };
    const adviceIn = (error: string): object =>
      JSON.parse(/\{"local":(.*)\}/.exec(error)?.[1] ?? '') as object;
    const takeOver = adviceIn(await attempt('first', {}));
    const both = { ...takeOver, ...adviceIn(await attempt('first', takeOver)) };
    expect(await attempt('first', both)).toBe('');
    const again = await attempt('second', both);
    expect(again).toContain('already exist');
    expect(await attempt('second', { ...both, ...adviceIn(again) })).toContain('last copy of the backup key');
  });

  it('continues if the engine has nothing from the stack', async () => {
    const engine = new FakeEngine(() => undefined);
    await begin(engine, REQUEST, 'local');
    expect(engine.with('network')).toEqual([
      'network ls --filter=label=cdktf-brokers.stack=local --filter=label=cdktf-brokers.network=brokers --format {{.Name}}',
    ]);
  });

  it.each([undefined, '', 'brokers', 'brokers@earlier'])(
    'does not touch what another state has created (%j)',
    async (takenOver) => {
      const engine = used();
      vi.stubEnv('BROKERS_TAKE_OVER', takenOver);
      await expect(begin(engine, REQUEST, 'local')).rejects.toThrow(
        /^2 containers, 1 network, 1 volume of brokers already exist on this Docker engine, .* deploy with BROKERS_TAKE_OVER=brokers@\w+ in the environment$/,
      );
      expect(engine.asked.filter((line) => /\b(stop|rm|create)\b/.test(line))).toEqual([]);
    },
  );

  it('takes over on request, removing containers and network but keeping volumes', async () => {
    const print = vi.spyOn(console, 'log').mockReturnValue();
    const engine = used();
    await confirmAsAdvised(begin(used(), REQUEST, 'local'));
    await begin(engine, REQUEST, 'local');
    expect(engine.with('rm')).toEqual(['rm --force --volumes rabbitmq-1', 'rm --force --volumes proxy-1']);
    expect(engine.with('network').at(-1)).toBe('network rm brokers');
    expect(engine.with('volume').filter((line) => !line.startsWith('volume ls'))).toEqual([]);
    expect(print.mock.calls).toEqual([['brokers: taken over. Volumes kept: rabbitmq-1-data']]);
    print.mockRestore();
  });

  it('removes no container with the backup key until a copy is confirmed', async () => {
    const print = vi.spyOn(console, 'log').mockReturnValue();
    onTestFinished(() => {
      print.mockRestore();
      vi.unstubAllEnvs();
    });
    const engine = new FakeEngine((line) =>
      line.startsWith('ps ') ? { stdout: 'cache-1-backup cache-1 cache\n' } : undefined,
    );
    expect(await confirmAsAdvised(begin(engine, REQUEST, 'local'))).toBe('BROKERS_TAKE_OVER');
    vi.stubEnv('BROKERS_KEY_COPIED', 'backup/key@0123abcd');
    expect(await confirmAsAdvised(begin(engine, REQUEST, 'local'))).toBe('BROKERS_KEY_COPIED');
    expect(engine.with('rm')).toEqual([]);
    await begin(engine, REQUEST, 'local');
    expect(engine.with('rm')).toEqual(['rm --force --volumes cache-1-backup']);
  });

  it('does not mistake an unresponsive engine for an empty one', async () => {
    const engine = new FakeEngine((line) =>
      line.startsWith('volume') ? { code: 1, stderr: 'Cannot connect' } : undefined,
    );
    await expect(begin(engine, REQUEST, 'local')).rejects.toThrow(
      'the Docker engine does not answer: Cannot connect',
    );
  });
});

describe('a network', () => {
  it.each([
    ['of this state', 'state-1\n', 'state-1', true],
    ['of another one', 'state-2\n', 'state-1', false],
    ['of a former version of this library', '\n', 'state-1', true],
    ['that is not there', '', 'state-1', true],
    ['that another state has taken over from one of a former version', 'state-2\n', '', false],
  ])('%s', async (_, stdout, state, own) => {
    const engine = new FakeEngine(() => ({ stdout }));
    expect(await isOwn(engine, LABELS, state)).toBe(own);
  });
});
