import { GroupBackup } from '../../../lib/core/model/product/backup';
import { groupControl } from '../../../lib/docker/agent/docker-hosts';
import { AgentGroup } from '../../../lib/docker/agent/request';
import { AGENT_GROUP, FakeEngine } from '../../docker/fake-engine';

async function askedBy(group: Partial<AgentGroup>, call: 'check' | 'joined'): Promise<readonly string[]> {
  const engine = new FakeEngine(() => undefined);
  await groupControl(engine, { ...AGENT_GROUP, ...group })[call]?.('app-2');
  return engine.asked;
}

describe('a command of a group', () => {
  it('runs on the first host, or on each for servers that are no cluster', async () => {
    const joinedCommand = ['joined'];
    expect(await askedBy({ joinedCommand }, 'joined')).toEqual(['exec app-1 joined']);
    expect(await askedBy({ joinedCommand, joinsEachHost: true }, 'joined')).toEqual([
      'exec app-1 joined',
      'exec app-2 joined',
    ]);
  });

  it('asks the backup sidecars for warnings, and skips one that fails', async () => {
    const hosts = ['app-1', 'app-2', 'app-3'].flatMap((name) =>
      AGENT_GROUP.hosts.slice(0, 1).map((host) => ({
        ...host,
        name,
        services: host.services.map((service) => ({ ...service, name: 'backup' })),
      })),
    );
    const engine = new FakeEngine((line) =>
      line.includes('app-1') ? { code: 1 } : { stdout: 'wrong key\n' },
    );
    const backup = { keeper: ['backup-node'] } as Partial<GroupBackup> as GroupBackup;
    expect(await groupControl(engine, { ...AGENT_GROUP, hosts, backup }).warnings?.()).toBe(
      'Warning: wrong key',
    );
    expect(await groupControl(engine, { ...AGENT_GROUP, hosts }).warnings?.()).toBe('');
  });

  it('reads the amounts of all servers, also from a command that fails later', async () => {
    const hosts = AGENT_GROUP.hosts.map((host) => ({
      ...host,
      services: host.services.map((each) => ({
        ...each,
        operations: { ...each.operations, progress: ['how-far'] },
      })),
    }));
    const engine = new FakeEngine((line) =>
      line.includes('app-1')
        ? { stdout: 'progress: 1 2 keys is loading\nok\n' }
        : { code: 69, stdout: 'progress: 2048 - bytes is copying\n' },
    );
    expect(await groupControl(engine, { ...AGENT_GROUP, hosts }).describeProgress?.()).toBe(
      'app-1 is loading: 1 keys done, 2 keys left; app-2 is copying: 2 KiB done',
    );
  });

  it('checks on the host that the rules name', async () => {
    expect(await askedBy({ checkCommand: ['check'] }, 'check')).toEqual(['exec app-2 check']);
    expect(await askedBy({}, 'check')).toEqual([]);
  });
});
