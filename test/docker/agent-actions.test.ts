/** Runs the entry point of the Docker agent in this process, against a fake engine. */
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { INPUT_VARIABLE } from '../../lib/rollout/agent/input';
import * as agentProcess from '../../lib/rollout/agent/process/agent-process';
import * as requests from '../../lib/rollout/agent/request';
import { Lock } from '../../lib/rollout/lock/lock';
import * as operations from '../../lib/rollout/operator/operate';
import { AGENT_GROUP, FakeEngine } from './fake-engine';

const INPUT = {
  stack: 'stack',
  state: 'ours',
  stateIds: { purpose: 'change', instances: [], owners: ['ours'] },
  platform: AGENT_GROUP,
  portsGroup: AGENT_GROUP,
  groups: [],
  members: ['app-1', 'app-2', 'app-3'],
  operation: { command: 'restart' },
};

let main: (action: string) => Promise<void>;

beforeAll(async () => {
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify(INPUT));
  vi.spyOn(agentProcess, 'runAgentProcess').mockImplementation((given) => {
    main = given;
  });
  await import('../../lib/docker/agent/main.js');
});

beforeEach(() => {
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify(INPUT));
  vi.spyOn(requests, 'readRequest').mockReturnValue(AGENT_GROUP);
  vi.spyOn(Lock.prototype, 'hold').mockImplementation((_, work) => work(false));
  vi.spyOn(console, 'log').mockReturnValue();
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** Creates an engine with the container app-3, in a network that the state `owner` has created. */
function stubEngine(owner: string): FakeEngine {
  const engine = new FakeEngine((line) => {
    if (line.startsWith('network ls')) return { stdout: `${owner}\n` };
    if (line.startsWith('ps ')) return { stdout: 'app-3 app-3 app\n' };
    return line.startsWith('inspect') ? { stdout: 'app\n{}\n' } : undefined;
  });
  vi.spyOn(DockerCommand.prototype, 'run').mockImplementation((args) => engine.run(args));
  return engine;
}

describe.each(['leave', 'remove', 'remove-others', 'remove-platform', 'unpublish'])('%s', (action) => {
  it('removes a container of its own state', async () => {
    const engine = stubEngine('ours');
    await main(action);
    expect(engine.with('rm')).not.toEqual([]);
  });

  it('does nothing after another state has taken the deployment over', async () => {
    const engine = stubEngine('theirs');
    await main(action);
    expect(engine.asked).toEqual([expect.stringMatching(/^network ls/)]);
  });
});

it('a command runs only on the containers of its own state', async () => {
  const operate = vi.spyOn(operations, 'operate').mockResolvedValue();
  stubEngine('theirs');
  await expect(main('operate')).rejects.toThrow('may belong to another project');
  expect(operate).not.toHaveBeenCalled();
  stubEngine('ours');
  await main('operate');
  expect(operate).toHaveBeenCalledOnce();
});
