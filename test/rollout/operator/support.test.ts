import { ReachedGroup } from '../../../lib/rollout/operator/reached-group';
import * as status from '../../../lib/rollout/operator/status/status';
import { supportFiles } from '../../../lib/rollout/operator/support';

afterEach(() => {
  vi.restoreAllMocks();
});

it("redacts the secrets of every host in a support archive's status and in all its logs", async () => {
  const line = 'rejected secret-of-mq-1 and secret-of-mq-2';
  vi.spyOn(status, 'wholeStatus').mockResolvedValue({ name: 'mq', hosts: [], uncompared: line });
  const hosts = ['mq-1', 'mq-2'].map((name) => {
    const engine = {
      execSecret: () => Promise.resolve({ stdout: `secret-of-${name}\n` }),
      logOf: () => Promise.resolve([line]),
    };
    return { name, services: [{ name: 'server', files: [], engine }] };
  });
  const group = new ReachedGroup({ name: 'mq', hosts } as never, { reached: hosts as never, gone: [] });
  expect(await supportFiles(group)).toEqual({
    'mq/status.json': expect.stringContaining('"rejected *** and ***"') as string,
    'mq/mq-1/server.log': 'rejected *** and ***',
    'mq/mq-2/server.log': 'rejected *** and ***',
  });
});
