import { Backups } from '../../../../lib/rollout/operator/backup/backups';
import { ReachedGroup } from '../../../../lib/rollout/operator/reached-group';

const FILE = Buffer.from(Array.from({ length: 20_000 }, (_, index) => index % 251));

/** Creates hosts on ECS whose folders have these backups. An id is also its backup's time. */
function create(
  folders: readonly (readonly number[])[],
  size = FILE.length,
): { backups: Backups; commands: string[] } {
  const commands: string[] = [];
  const hosts = folders.map((ids, index) => {
    const name = `mq-${index + 1}`;
    const execSecret = (_: string, words: readonly string[]): Promise<object> => {
      const [action = '', ...args] = words.slice(
        words[0] === 'sh' ? 5 : words[0]?.endsWith('/backup-file') === true ? 2 : 1,
      );
      commands.push([name, action, ...args].join(' '));
      const [start = 0, length = 0] = args.map(Number);
      const answers: Record<string, string> = {
        list: ids.map((id) => JSON.stringify({ id: String(id), time: id })).join('\n'),
        yield: '{"cluster":"id"}',
        record: JSON.stringify({ counts: { keys: index } }),
        extract: String(size),
        read: FILE.subarray(start, start + length).toString('base64'),
      };
      return Promise.resolve({ code: 0, stdout: answers[action] ?? '', stderr: '' });
    };
    const sidecar = {
      name: 'backup',
      declared: { name: 'backup', scripts: [], settings: { volumes: { '/mnt/share': '/mounted' } } },
      engine: { execSecret, runOnMachine: execSecret },
      hasCommandQuota: true,
      whyDown: () => Promise.resolve(undefined),
    };
    return { name, services: [sidecar] };
  });
  const declared = { name: 'mq', hosts, backup: { keeper: ['sidecar'], file: 'dump.rdb' } };
  const group = new ReachedGroup(declared as never, { reached: hosts as never, gone: [] });
  return { backups: new Backups(group), commands };
}

describe('separate repositories', () => {
  it('are listed together, with the hosts of each backup that not all have', async () => {
    expect(
      await create([
        [1, 4],
        [1, 2],
        [1, 4],
      ]).backups.list('mq'),
    ).toEqual([
      { id: '1', time: 1 },
      { id: '2', time: 2, hosts: ['mq-2'] },
      { id: '4', time: 4, hosts: ['mq-1', 'mq-3'] },
    ]);
  });

  it('give a record from the host that has it', async () => {
    const { backups } = create([[1], [2], [3]]);
    expect(await backups.record({ group: 'mq', id: '3', names: [] })).toEqual({ counts: { keys: 2 } });
  });

  it('are each changed once, and lose only their own backups', async () => {
    const { backups, commands } = create([[1, 4], [2], [1, 4]]);
    await backups.delete(['2', '4']);
    await backups.change('salvage');
    expect(commands.filter((each) => /delete|salvage/.test(each))).toEqual([
      'mq-1 delete 4',
      'mq-2 delete 2',
      'mq-1 salvage',
      'mq-2 salvage',
    ]);
  });

  it('hand out a backup in parts, unless the receiver has it', async () => {
    const { backups, commands } = create([[1], [2], [2]]);
    expect(await backups.download('mq', '2', 'mq-3')).toBeUndefined();
    expect((await backups.download('mq', '2', 'mq-1'))?.equals(FILE)).toBe(true);
    expect(commands).toContain('mq-2 extract /mounted/mq 2 dump.rdb');
  });

  it.each([
    [3_000_000, 'too large to copy from mq-2'],
    [FILE.length + 1, 'is incomplete'],
  ])('reject a backup of %i bytes, and remove its copy: %s', async (size, error) => {
    const { backups, commands } = create([[1], [2]], size);
    await expect(backups.download('mq', '2')).rejects.toThrow(error);
    expect(commands.at(-1)).toBe('mq-2 remove');
  });
});
