import { EngineWatcher, provideWatcher } from '../../lib/docker/agent/engine-watcher';
import { FakeEngine } from './fake-engine';

const WATCHER: EngineWatcher = {
  name: 'app.starter',
  image: 'sha256:1',
  labels: {},
  script: 'docker-start-services',
  watchedLabel: 'watched',
  warning: 'nobody watches',
};
const CLIENT_SOCKET = '/run/colima/docker.sock';
const USUAL = '/var/run/docker.sock';

/** Returns an engine on which Perl reaches only the socket `working`, and whose watcher is `found`. */
function engineWith(working: string | undefined, found = ''): FakeEngine {
  const engine: FakeEngine = new FakeEngine((line) => {
    if (line.startsWith('context ')) return { stdout: `unix://${CLIENT_SOCKET}\n` };
    if (line.startsWith('exec ')) return { code: mounted(engine).at(-1) === working ? 0 : 1 };
    return line.startsWith('inspect ') ? { stdout: found } : undefined;
  });
  return engine;
}

const mounted = (engine: FakeEngine): string[] =>
  engine.with('run').map((line) => /source=([^,]+)/.exec(line)?.[1] ?? 'nothing');

afterEach(() => {
  vi.restoreAllMocks();
});

describe('a watchdog', () => {
  it.each([
    [CLIENT_SOCKET, [CLIENT_SOCKET], []],
    [USUAL, [CLIENT_SOCKET, USUAL], []],
    [undefined, [CLIENT_SOCKET, USUAL, 'nothing'], [[WATCHER.warning]]],
  ])(
    'keeps the socket at which it reaches the engine, %s, or else warns',
    async (working, tried, warnings) => {
      const log = vi.spyOn(console, 'log').mockReturnValue();
      const engine = engineWith(working);
      await provideWatcher(engine, WATCHER);
      expect(mounted(engine)).toEqual(tried);
      expect(log.mock.calls).toEqual(warnings);
    },
  );

  it('that can gain privileges is replaced, although it runs the same script', async () => {
    const engine = engineWith(CLIENT_SOCKET, 'true 747a3175838be76f');
    await provideWatcher(engine, { ...WATCHER, script: 'docker-start-services' });
    expect(engine.with('run')).toEqual([expect.stringContaining('--security-opt=no-new-privileges')]);
  });

  it('is otherwise replaced only when its script changes', async () => {
    const first = engineWith(CLIENT_SOCKET);
    await provideWatcher(first, WATCHER);
    const [, digest = ''] = /watcher=(\w+)/.exec(first.with('run').join()) ?? [];
    for (const [script, tried] of [
      [WATCHER.script, []],
      ['docker-keep-forwarders', [CLIENT_SOCKET]],
    ] as const) {
      const engine = engineWith(CLIENT_SOCKET, `true ${digest}`);
      await provideWatcher(engine, { ...WATCHER, script });
      expect(mounted(engine)).toEqual(tried);
    }
  });
});
