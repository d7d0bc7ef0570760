import { eventually, must, run } from '../../scripts/command';
import {
  conf,
  content,
  createNetwork,
  Declared,
  declared,
  inside,
  inspected,
  NAME,
  reloaded,
  removeContainers,
  removeNetwork,
  rolledOut,
  started,
  startedByPreviousVersion,
  write,
} from './docker-service';

/** Runs `docker`, which must succeed. */
const docker = (...args: readonly string[]): Promise<string> => must('docker', ...args);

beforeAll(createNetwork);
afterEach(removeContainers);
afterAll(removeNetwork);

describe('files of a service that runs', () => {
  beforeEach(() => started());

  it('are left alone when they are those of the start', async () => {
    const written = () => inside('stat', '-c', '%i %y', '/opt/brokers/bin/install-files');
    const before = await written();
    expect(await declared().inspect()).toEqual({
      presence: 'running',
      settings: [],
      current: true,
      fullStop: [],
    });
    expect(await rolledOut({})).toEqual([]);
    expect(await declared().put()).toEqual([]);
    expect(await written()).toBe(before);
  });

  it('are changed, reported with their effect, and read once', async () => {
    expect((await declared({ files: conf('second') }).inspect()).current).toBe(false);
    expect(await content('/etc/app.conf')).toBe('first');
    expect(await rolledOut({ files: conf('second') })).toEqual(['reload /etc/app.conf']);
    expect(await rolledOut({ files: conf('second') })).toEqual([]);
    expect(await reloaded()).toBe('second');
    await rolledOut({ files: conf('first') });
    expect(await reloaded()).toBe('second\nfirst');
  });

  it('leave the folders of the container open to its users, whatever the umask of who applies', async () => {
    const umask = process.umask(0o077);
    try {
      await rolledOut({ files: conf('second'), scripts: { more: '#!/bin/sh\n' } });
    } finally {
      process.umask(umask);
    }
    const paths = ['/', '/etc', '/opt/brokers/bin', '/opt/brokers/bin/more', '/etc/app.conf'];
    const modes = await inside('stat', '-c', '%a', ...paths);
    expect(modes.split('\n')).toEqual(['755', '755', '755', '755', '644']);
  });

  it('are reported again when the software rejected them', async () => {
    await inside('touch', '/tmp/refuse');
    await expect(rolledOut({ files: conf('second') })).rejects.toThrow('reload failed');
    await inside('rm', '/tmp/refuse');
    expect((await declared({ files: conf('second') }).inspect()).current).toBe(false);
    expect(await rolledOut({ files: conf('second') })).toEqual(['reload /etc/app.conf']);
    expect(await reloaded()).toBe('second\nsecond');
  });

  it('are reported again after a kill between put and settled, even when they are reverted', async () => {
    await declared({ files: conf('second') }).put();
    expect((await declared({ files: conf('second') }).inspect()).current).toBe(false);
    expect((await declared({ files: conf('first') }).inspect()).current).toBe(false);
    expect(await rolledOut({ files: conf('first') })).toEqual(['reload /etc/app.conf']);
    expect(await reloaded()).toBe('first');
    expect((await declared({ files: conf('first') }).inspect()).current).toBe(true);
  });

  it('are gone with their effect once they are not declared any more', async () => {
    const optional = { '/etc/optional.conf': { text: 'optional\n', effect: 'restart' } as const };
    expect(await rolledOut({ files: { ...conf('first'), ...optional } })).toEqual([
      'restart /etc/optional.conf',
    ]);
    expect(await content('/etc/optional.conf')).toBe('optional');
    expect(await rolledOut({})).toEqual(['restart /etc/optional.conf']);
    expect(await content('/etc/optional.conf')).toBeUndefined();
    expect(await rolledOut({})).toEqual([]);
  });

  it('come before anything is asked when they ask for nothing, as scripts do, and are in nobody’s way', async () => {
    const quiet: Declared = {
      files: { ...conf('first'), '/etc/brokers/cluster': { text: 'a\n', effect: 'none' } },
      scripts: { asks: '#!/bin/sh\necho asked\n' },
    };
    await rolledOut(quiet);
    // This also holds while another change is still waiting to be applied.
    await declared({ ...quiet, files: { ...quiet.files, ...conf('second') } }).put();
    const changed: Declared = {
      files: { ...conf('first'), '/etc/brokers/cluster': { text: 'a\nb\n', effect: 'none' } },
      scripts: { asks: '#!/bin/sh\necho asked again\n' },
    };
    expect(await declared(changed).inspect()).toMatchObject({ presence: 'running' });
    expect(await content('/etc/brokers/cluster')).toBe('a\nb');
    expect(await inside('/opt/brokers/bin/asks')).toBe('asked again');
    expect((await rolledOut(changed)).filter((change) => !change.startsWith('none '))).toEqual([
      'reload /etc/app.conf',
    ]);
    expect(await reloaded()).toBe('first');
  });

  it('are not put in place when their check rejects them, which sees them under their paths and with their secrets', async () => {
    const check = [
      '#!/bin/sh',
      'cat "$2/etc/app.conf" >>/tmp/checked',
      '! grep bad "$2/etc/app.conf" >/dev/null || { echo "refuses what is $1" >&2; exit 1; }',
      '',
    ].join('\n');
    const of = (text: string): Declared => ({
      files: conf(text),
      scripts: { 'app-check': check },
      secrets: { word: { value: 'secret', effect: 'none' } },
      operations: { check: ['/opt/brokers/bin/app-check', 'bad'] },
    });
    await expect(declared(of('bad @@secret:word@@')).check()).rejects.toThrow(/^refuses what is bad$/);
    expect(await content('/tmp/checked')).toBe('bad secret');
    expect(await content('/etc/app.conf')).toBe('first');
    expect(await content('/etc/brokers/delivered/etc/app.conf')).toBe('first');
    expect(await content('/etc/brokers/secrets/word')).toBeUndefined();
    const left = await run('docker', ['exec', NAME, 'ls', '/etc/brokers/staged', '/run/brokers/staged']);
    expect(left.stdout).toBe('');
    // A machine fetches this secret itself, so it is not part of any request.
    await inside('sh', '-c', 'mkdir -p /etc/brokers/secrets; printf fetched >/etc/brokers/secrets/from-kms');
    await expect(declared(of('@@secret:from-kms@@')).check()).resolves.toBe('');
    expect(await content('/tmp/checked')).toMatch(/\nfetched$/);
  });

  it('are read at a restart, after which they are in place', async () => {
    await declared({ files: conf('second') }).put();
    await declared({ files: conf('second') }).restart();
    expect(await content('/tmp/started')).toBe('first\nsecond');
    expect((await declared({ files: conf('second') }).inspect()).current).toBe(true);
  });
});

describe('secrets of a service that runs', () => {
  const of = (value: string, effect: 'none' | 'reload' | 'full-stop' = 'none'): Declared => ({
    files: conf('is @@secret:word@@'),
    secrets: { word: { value, effect } },
  });

  it('ask for what the files ask for that they stand in', async () => {
    await started(of('one'));
    expect(await content('/etc/app.conf')).toBe('is one');
    expect((await declared(of('two')).inspect()).current).toBe(false);
    expect(await rolledOut(of('two'))).toEqual(['none /etc/brokers/secrets/word', 'reload /etc/app.conf']);
    expect(await reloaded()).toBe('is two');
    expect(await inside('stat', '-c', '%a %U', '/etc/brokers/secrets/word')).toBe('400 root');
    expect(await rolledOut(of('two'))).toEqual([]);
  });

  it('ask for what they say themselves, also when no file has them', async () => {
    const bare = (value: string): Declared => ({ secrets: { word: { value, effect: 'reload' } } });
    await started(bare('one'));
    expect(await rolledOut(bare('two'))).toEqual(['reload /etc/brokers/secrets/word']);
    expect(await content('/etc/brokers/secrets/word')).toBe('two');
  });

  it('are reported before anything else when a group cannot have two at a time', async () => {
    await started(of('one', 'full-stop'));
    expect((await declared(of('one', 'full-stop')).inspect()).fullStop).toEqual([]);
    const service = declared(of('two', 'full-stop'));
    expect(await service.inspect()).toMatchObject({ current: false, fullStop: ['word'] });
    expect(await content('/etc/brokers/secrets/word')).toBe('one');
    expect(await service.put()).toContainEqual({ effect: 'restart', path: '/etc/brokers/secrets/word' });
  });

  it('go away with the file that had them', async () => {
    await started(of('one'));
    await rolledOut({});
    expect(await content('/etc/brokers/secrets/word')).toBeUndefined();
  });

  it('are neither in the settings of the container nor in what runs there', async () => {
    await started(of('a-word-of-its-own'));
    expect(await inspected('{{json .}}')).not.toContain('a-word-of-its-own');
    expect(await docker('top', NAME, '-eo', 'pid,args')).not.toContain('a-word-of-its-own');
  });
});

describe('a container', () => {
  it('is absent until it is made, and has what it starts with', async () => {
    expect(await declared().inspect()).toMatchObject({ presence: 'absent' });
    expect(await declared().whyDown()).toBe(`there is no container ${NAME}`);
    await declared().replace();
    expect(await declared().inspect()).toMatchObject({ presence: 'running', current: true });
    expect(await content('/etc/app.conf')).toBe('first');
    expect(await inspected('{{.Config.Hostname}} {{.HostConfig.RestartPolicy.Name}}')).toBe(
      `${NAME} unless-stopped`,
    );
  });

  it('is recreated for a setting, with files that are current, and keeps its data', async () => {
    await started();
    await write('/data/kept', 'message\n');
    const what: Declared = {
      files: conf('second'),
      settings: { memoryMiB: 64, openFiles: 2048, environment: { MOTD: "it's $HOME" } },
    };
    const service = declared(what);
    expect(await service.inspect()).toMatchObject({
      presence: 'running',
      settings: ['environment', 'memoryMiB', 'openFiles'],
    });
    await service.replace();
    expect(await declared(what).inspect()).toEqual({
      presence: 'running',
      settings: [],
      current: true,
      fullStop: [],
    });
    expect(await content('/data/kept')).toBe('message');
    expect(await inspected('{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}')).toBe('67108864 67108864');
    expect(await inside('sh', '-c', 'ulimit -n; echo "$MOTD"')).toBe("2048\nit's $HOME");
  });

  it('asks the software that runs about another image, and not about its files', async () => {
    await started();
    const asked: Declared = {
      scripts: { asks: '#!/bin/sh\necho "asked about files" >&2\nexit 1\n' },
      operations: {
        check: ['/opt/brokers/bin/asks'],
        upgrade: ['sh', '-c', 'echo "must not come after this one" >&2; exit 1'],
      },
    };
    const service = declared({ settings: { image: 'another' }, ...asked });
    expect((await service.inspect()).settings).toEqual(['image']);
    await expect(service.check()).rejects.toThrow(/^must not come after this one$/);
    const same = declared(asked);
    await same.inspect();
    await expect(same.check()).rejects.toThrow(/^asked about files$/);
  });

  it('that has ended once is not held to be down for what it is alarmed by now', async () => {
    await started();
    // The container may exit before the Docker engine has reported the end of this command.
    await run('docker', ['exec', NAME, 'sh', '-c', 'kill -KILL $(cat /proc/1/task/1/children)']);
    await eventually('the engine has started it again', 20, async () =>
      (await inspected('{{.RestartCount}} {{.State.Status}}')) === '1 running' ? true : undefined,
    );
    await inside('sh', '-c', 'echo "[ALERT] backend has no server available!" >/proc/1/fd/2');
    await eventually('the engine has its alarm', 20, async () =>
      (await run('docker', ['logs', NAME])).output.includes('[ALERT]') ? true : undefined,
    );
    expect(await declared().inspect()).toMatchObject({ presence: 'running', current: true });
    expect(await declared().whyDown()).toBeUndefined();
  });

  it('that has ended is down, says why, and is fixed by recreating it', async () => {
    await started();
    await declared().stop();
    expect(await declared().inspect()).toMatchObject({ presence: 'down', settings: [] });
    expect(await declared().whyDown()).toMatch(
      new RegExp(`^container ${NAME} has exited \\(exit code \\d+\\)`),
    );
    await declared().replace();
    expect(await declared().inspect()).toMatchObject({ presence: 'running', current: true });
  });

  it('that ends again and again is down, and taken back it runs', async () => {
    const bad: Declared = { files: conf('will not start') };
    await declared(bad).replace();
    expect(await declared(bad).inspect()).toMatchObject({ presence: 'down' });
    expect(await declared(bad).whyDown()).toContain('[ALERT] it cannot start');
    await declared().replace();
    expect(await declared().inspect()).toMatchObject({ presence: 'running', current: true });
  });

  it('is recreated when a previous version of this library created it', async () => {
    await startedByPreviousVersion();
    const service = declared();
    expect(await service.inspect()).toMatchObject({ presence: 'running', settings: ['all'], current: false });
    await service.replace();
    expect(await declared().inspect()).toMatchObject({ presence: 'running', settings: [], current: true });
  });
});

describe('what a service is asked', () => {
  beforeEach(() => started());

  it('may stop, may not yet, or may not', async () => {
    const mayStop = (script: string): Promise<unknown> =>
      declared({ operations: { mayStop: ['sh', '-c', script] } }).mayStop();
    expect(await mayStop('true')).toEqual({ answer: 'yes' });
    expect(await mayStop('echo "still catches up" >&2; exit 75')).toEqual({
      answer: 'not-yet',
      reason: 'still catches up',
    });
    expect(await mayStop('echo "no answer" >&2; exit 69')).toEqual({
      answer: 'unknown',
      reason: 'no answer',
    });
    expect(await mayStop('echo "the last one" >&2; exit 1')).toEqual({
      answer: 'no',
      reason: 'the last one',
    });
    expect(await declared().mayStop()).toEqual({ answer: 'yes' });
  });

  it('records before it drains that a restart must undo the drain', async () => {
    const drains: Declared = {
      operations: { beforeStop: ['sh', '-c', 'cp /run/brokers/unapplied /tmp/noted; exit 1'] },
    };
    await expect(declared(drains).beforeStop()).rejects.toThrow();
    expect(await content('/tmp/noted')).toBe('restart app');
    expect((await declared().inspect()).current).toBe(false);
    expect(await declared().put()).toEqual([{ effect: 'restart', path: 'app' }]);
    await declared().restart();
    expect((await declared().inspect()).current).toBe(true);
  });

  it('is healthy, or says why not, using its declared check', async () => {
    const asks = { ready: ['sh', '-c', 'echo "$@" >&2; exit 1', 'ready'] };
    const query = { without: ['a', 'b'], waitSeconds: 5, explain: true };
    expect(await declared().ready(query)).toBeUndefined();
    expect(await declared({ operations: asks }).ready(query)).toBe(
      '--wait 5 --explain --without a --without b',
    );
    await declared().stop();
    expect(await declared().ready(query)).toMatch(/ has exited /);
  });

  it('leads or does not', async () => {
    const leads = (command: string): Promise<boolean> =>
      declared({ operations: { leads: [command] } }).leads();
    expect([await leads('true'), await leads('false'), await declared().leads()]).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('several services of a host', () => {
  const both: Declared = { services: ['app', 'other'] };
  const addressOf = async (service: string): Promise<string> =>
    (await docker('exec', `${NAME}-${service}`, 'hostname', '-i')).trim();

  it('share its name and address, and one of them changes alone', async () => {
    await started(both);
    expect([await addressOf('app'), await addressOf('other')]).toEqual(['172.31.82.2', '172.31.82.2']);
    const ids = () => Promise.all(['', '-app', '-other'].map((part) => inspected('{{.Id}}', NAME + part)));
    const [holder, , other] = await ids();
    const changed: Declared = { ...both, settings: { memoryMiB: 64 } };
    await declared(changed, 'app').replace();
    expect(await ids()).toEqual([holder, expect.not.stringMatching(/^$/), other]);
    expect(await declared(changed, 'app').inspect()).toMatchObject({ presence: 'running', settings: [] });
    expect(await declared(changed, 'other').inspect()).toMatchObject({ settings: ['memoryMiB'] });
  });

  it('are down when what holds their address has started again, since they are in a network that is gone', async () => {
    await started(both);
    expect(await declared(both, 'other').inspect()).toMatchObject({ presence: 'running' });
    await docker('restart', '--time', '0', NAME);
    for (const service of ['app', 'other'])
      expect(await declared(both, service).inspect()).toMatchObject({ presence: 'down' });
    await declared(both, 'app').replace();
    // The state after a deploy that was killed at this point.
    expect(await declared(both, 'other').inspect()).toMatchObject({ presence: 'down' });
    expect(await declared(both, 'app').inspect()).toMatchObject({ presence: 'running', current: true });
  });

  it('restart after the container with their address has stopped, but not after its removal', async () => {
    await started(both);
    await docker('stop', '--time', '0', NAME);
    await declared(both, 'app').restart();
    expect(await declared(both, 'app').inspect()).toMatchObject({ presence: 'running' });
    await docker('rm', '--force', '--volumes', NAME);
    await expect(declared(both, 'app').restart()).rejects.toThrow('To recreate it: npx cdktf deploy');
  });

  it('are down while nobody holds their address, and are made with it', async () => {
    await started(both);
    await docker('rm', '--force', '--volumes', NAME);
    expect(await declared(both, 'app').inspect()).toMatchObject({ presence: 'down' });
    for (const service of ['app', 'other']) await declared(both, service).replace();
    for (const service of ['app', 'other'])
      expect(await declared(both, service).inspect()).toMatchObject({ presence: 'running', current: true });
  });
});
