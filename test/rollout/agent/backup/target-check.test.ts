import { AgentError } from '../../../../lib/rollout/agent/agent-error';
import { checkBackupTarget } from '../../../../lib/rollout/agent/backup/target-check';
import { IO } from '../../operator/stub-group';

/** Resolves to the printed lines. @param errors by host */
async function check(errors: Readonly<Record<string, string>>): Promise<string> {
  const hosts = ['mq-1', 'mq-2', 'mq-3'].map((name) => {
    const requireAnswer = (): Promise<string> =>
      name in errors ? Promise.reject(new AgentError(errors[name])) : Promise.resolve('');
    return { name, services: [{ name: 'backup', engine: {}, requireAnswer }] };
  });
  const lines: string[] = [];
  const io = { ...IO, print: (line: string) => void lines.push(line) };
  await checkBackupTarget({ name: 'mq', stack: 'prod' }, hosts as never, io);
  return lines.join('\n');
}

describe('the check of a backup target', () => {
  it('says so when all hosts can write', async () => {
    expect(await check({})).toBe('mq: each host can write to the backup target');
  });

  it('fails for a folder that the machines do not share', async () => {
    const hosts = ['one', 'another'].map((repository, index) => {
      const look = (): Promise<object> => Promise.resolve({ code: 0, stdout: repository });
      const sidecar = {
        name: 'backup',
        declared: { name: 'backup', settings: { volumes: { '/mnt/share': '/mounted' } } },
        engine: { runOnMachine: look, exec: look },
        requireAnswer: () => Promise.resolve(''),
      };
      return { name: `mq-${index + 1}`, services: [sidecar] };
    });
    await expect(checkBackupTarget({ name: 'mq', stack: 'prod' }, hosts as never, IO)).rejects.toThrow(
      /\/mnt\/share is not the same on all machines.*mount the same network share/,
    );
  });

  it('fails with the error of each host', async () => {
    await expect(check({ 'mq-2': 'denied', 'mq-3': 'full' })).rejects.toThrow(
      '  mq-2: denied\n  mq-3: full\n',
    );
  });
});
