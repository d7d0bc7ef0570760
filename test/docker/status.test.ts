import { findHosts } from '../../lib/docker/agent/docker-hosts';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { ReachedGroup } from '../../lib/rollout/operator/reached-group';
import { wholeStatus } from '../../lib/rollout/operator/status/status';
import { AGENT_GROUP } from './fake-engine';

it('status inspects all containers together, enters each once, and compares the declarations in one', async () => {
  const engine = new DockerCommand();
  const run = vi.spyOn(engine, 'run').mockImplementation(([verb, , , ...rest]) => {
    const [mark = ''] = rest;
    const stdout =
      verb === 'inspect'
        ? 'running 0 0 now false sha256:1 app:1@@inspected\n'.repeat(rest.length - 1)
        : `${mark}${mark} 0 ready\n`;
    return Promise.resolve({ code: 0, stdout, stderr: '' });
  });
  const group = { ...AGENT_GROUP, driftCommand: ['print-drift'] };
  const { state, hosts } = await wholeStatus(new ReachedGroup(group, findHosts(engine, group)));
  const calls = run.mock.calls.map(([args]) => args);
  expect(state).toBe('healthy');
  expect(calls.map(([verb]) => verb)).toEqual(['inspect', ...hosts.map(() => 'exec')]);
  expect(calls.filter((args) => args.join().includes('print-drift'))).toHaveLength(1);
});
