import { spawnSync } from 'node:child_process';
import { programs } from '../../../lib/core/model/image-needs';
import { CommandResult } from '../../../lib/rollout/agent/engine';
import { assertUsable } from '../../../lib/rollout/agent/image-check';
import { FakeEngine } from '../../docker/fake-engine';

const IMAGE = {
  name: 'app:1',
  kind: 'app',
  needs: { ...programs('sh', 'no-such'), "a user's $HOME": 'exit 1' },
};
const checked = (answer: (line: string) => Partial<CommandResult>): Promise<void> =>
  assertUsable(new FakeEngine(answer), IMAGE);

describe('the check of an image', () => {
  it('lists everything that is missing from the image', async () => {
    const here = (line: string): Partial<CommandResult> => ({
      stdout: spawnSync('sh', ['-c', line.slice(line.indexOf(' -c ') + 4)], { encoding: 'utf8' }).stdout,
    });
    await expect(checked(here)).rejects.toThrow(
      "image app:1 cannot be used for app: it is missing no-such, a user's $HOME. ",
    );
  });

  it('rejects an image whose programs do not run, such as one for another CPU', async () => {
    await expect(checked(() => ({ code: 255, stderr: 'exec /bin/sh: exec format error\n' }))).rejects.toThrow(
      'image app:1 does not run on this engine: exec /bin/sh: exec format error',
    );
  });

  it.each([124, 125])('does not block a deploy when the engine answers with %i', async (code) => {
    await expect(checked(() => ({ code }))).resolves.toBeUndefined();
  });
});
