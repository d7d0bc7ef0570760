import { ContainerSettings, differingSettings } from '../../lib/core/node/container-options';
import {
  removeHosts,
  removeOtherGroups,
  removePlatform,
  createMissing,
} from '../../lib/docker/agent/docker-hosts';
import { AGENT_GROUP as GROUP, AGENT_SETTINGS as SETTINGS, FakeEngine } from './fake-engine';

describe('the settings of a container', () => {
  it.each<[string, Partial<Record<keyof ContainerSettings, unknown>>, readonly string[]]>([
    ['none', {}, []],
    ['another image', { image: 'sha256:2' }, ['image']],
    ['a word of the command', { command: ['start'] }, ['command']],
    ['a variable', { environment: { A: '1', B: '3' } }, ['environment']],
    ['a limit that is new', { openFiles: 1024 }, ['openFiles']],
    ['a limit that is gone', { memoryMiB: undefined }, ['memoryMiB']],
    ['two at once', { image: 'sha256:2', stopTimeoutSeconds: 60 }, ['image', 'stopTimeoutSeconds']],
  ])('differ by %s', (_, change, names) => {
    const declared = JSON.parse(JSON.stringify({ ...SETTINGS, ...change })) as ContainerSettings;
    expect(differingSettings(JSON.stringify(SETTINGS), declared)).toEqual(names);
  });

  it.each(['', '<no value>', '{'])('are unknown for the label %j', (label) => {
    expect(differingSettings(label, SETTINGS)).toEqual(['all']);
  });
});

describe('the containers of a group', () => {
  const listed = { stdout: 'app-1 app-1\napp-1-b app-1\napp-1-a app-1\napp-2 app-2\n' };

  it('are removed by label, with the holder of a shared network last', async () => {
    const engine = new FakeEngine((line) => (line.startsWith('ps ') ? listed : undefined));
    await removeHosts(engine, GROUP, ['app-1']);
    expect(engine.with('ps')[0]).toContain(
      '--all --filter=label=cdktf-brokers.stack=stack --filter=label=cdktf-brokers.group=app ',
    );
    expect(engine.with('rm')).toEqual([
      'rm --force --volumes app-1-b',
      'rm --force --volumes app-1-a',
      'rm --force --volumes app-1',
    ]);
    expect(engine.with('stop').map((line) => line.split(' ').at(-1))).toEqual([
      'app-1-b',
      'app-1-a',
      'app-1',
    ]);
  });

  it('are removed on all hosts if no hosts are given', async () => {
    const engine = new FakeEngine((line) => (line.startsWith('ps ') ? listed : undefined));
    await removeHosts(engine, GROUP);
    expect(engine.with('rm')).toHaveLength(4);
  });

  it('are not assumed to be gone while the engine does not respond', async () => {
    const engine = new FakeEngine((line) =>
      line.startsWith('ps ') ? { code: 1, stderr: 'cannot connect\n' } : undefined,
    );
    await expect(removeHosts(engine, GROUP)).rejects.toThrow(
      'the Docker engine does not answer: cannot connect',
    );
  });

  it('count as removed if somebody else has removed them meanwhile', async () => {
    const engine = new FakeEngine((line) => {
      if (!line.startsWith('ps ')) return { code: 1, stderr: 'some words' };
      return line.includes('--filter=label') ? listed : undefined;
    });
    await expect(removeHosts(engine, GROUP)).resolves.toBeUndefined();
  });

  it.each([
    ['stop', 'running', 'the container cannot be stopped: some words'],
    ['stop', 'exited', undefined],
    ['rm', 'exited', 'the container cannot be removed: some words'],
    ['rm', 'removing', undefined],
  ])('are judged by their state when %s fails and they are %s', async (command, state, message) => {
    const engine = new FakeEngine((line) => {
      if (line.startsWith(`${command} `)) return { code: 1, stderr: 'some words' };
      return line.startsWith('ps ') ? listed : { stdout: state };
    });
    const failure = await removeHosts(engine, GROUP).catch((error: unknown) => (error as Error).message);
    expect(failure).toBe(message);
  });

  it('are removed with a group that is no longer declared, and no others are', async () => {
    const all = 'app-1 app-1 app\nold-1 old-1 old\nold-1-a old-1 old\nterraform  \n';
    const engine = new FakeEngine((line) => (line.startsWith('ps ') ? { stdout: all } : undefined));
    await removeOtherGroups(engine, { labels: GROUP.labels, groups: ['app'] });
    expect(engine.with('rm')).toEqual(['rm --force --volumes old-1-a', 'rm --force --volumes old-1']);
    expect(engine.with('ps')[0]).toContain('--all --filter=label=cdktf-brokers.stack=stack --format');
  });

  it('are all removed with the platform, followed by the network', async () => {
    const all = 'app-1 app-1 app\nold-1 old-1 old\n';
    const engine = new FakeEngine((line) => {
      if (line.startsWith('ps ')) return { stdout: all };
      return line.startsWith('network ls') ? { stdout: '4f\n' } : undefined;
    });
    await removePlatform(engine, { labels: GROUP.labels });
    expect(engine.with('stop')).toEqual(['stop --time 20 app-1', 'stop --time 20 old-1']);
    expect(engine.asked.slice(-4)).toEqual([
      'rm --force --volumes app-1',
      'rm --force --volumes old-1',
      'network ls --quiet --filter=label=cdktf-brokers.stack=stack',
      'network rm 4f',
    ]);
  });

  it('are created where they are missing, and a failure names the host', async () => {
    const engine = new FakeEngine((line) => {
      if (line.startsWith('inspect')) return { code: 1, stderr: 'No such container' };
      return line.startsWith('create --name=app-1 ') ? { code: 1, stderr: 'address in use' } : undefined;
    });
    await expect(createMissing(engine, GROUP)).rejects.toThrow(
      'app-1: the container cannot be created: address in use',
    );
    expect(engine.with('start')).toEqual(['start app-2']);
  });

  const rejecting = (reason: string, holder: string): FakeEngine =>
    new FakeEngine((line) => {
      if (line.startsWith('inspect')) return { code: 1, stderr: 'No such container' };
      if (line.startsWith('network')) return { stdout: `app-2 172.29.0.12/24\n${holder} 172.29.0.11/24\n` };
      return line === 'start app-1'
        ? {
            code: 1,
            stderr: `Error response from daemon: ${reason}\nError: failed to start containers: app-1\n`,
          }
        : undefined;
    });

  it("report the engine's own error if one does not start", async () => {
    await expect(createMissing(rejecting('no such device', 'app-1'), GROUP)).rejects.toThrow(
      /^app-1: the container does not start: no such device$/,
    );
  });

  it('report which container already has the address', async () => {
    await expect(createMissing(rejecting('some words', 'other'), GROUP)).rejects.toThrow(
      /^app-1: address 172\.29\.0\.11 is already used by container other in network net: remove that container$/,
    );
  });
});
