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

  it('checks on the host that the rules name', async () => {
    expect(await askedBy({ checkCommand: ['check'] }, 'check')).toEqual(['exec app-2 check']);
    expect(await askedBy({}, 'check')).toEqual([]);
  });
});
