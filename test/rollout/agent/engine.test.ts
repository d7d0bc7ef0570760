import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { CommandResult, Engine } from '../../../lib/rollout/agent/engine';
import { execAll } from '../../../lib/rollout/agent/exec-all';

/** Runs here what it is to run in a container, and never says that the input has ended. */
class ForgetfulEngine extends Engine {
  public override async run(args: readonly string[], input?: string): Promise<CommandResult> {
    const [program = '', ...others] = args.slice(args.indexOf('app') + 1);
    const child = spawn(program, others, { stdio: 'pipe' });
    // One that has ended on a busy machine before it is written to closes the pipe; its exit code tells.
    child.stdin.on('error', () => undefined);
    child.stdin.write(input ?? '');
    const ended = new Promise<number>((resolve) => {
      child.on('exit', (status) => {
        resolve(status ?? 1);
      });
    });
    const [code, stdout, stderr] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
    return { code, stdout, stderr };
  }
}

describe('a command that reads its input to the end', () => {
  const engine = new ForgetfulEngine();

  it.each(['', 'größer\n', 'x'.repeat(300_000)])(
    'ends where the engine does not tell of that (%#)',
    async (input) => {
      expect((await engine.exec('app', ['cat'], { input })).stdout).toBe(input);
    },
  );

  it('has the exit code of its own, and its words as they are', async () => {
    const command = ['sh', '-c', 'cat; echo "$0 $1"; exit 7', 'two words', '"$HOME"'];
    expect(await engine.exec('app', command, { input: 'in ' })).toEqual({
      ...{ code: 7, stderr: '' },
      stdout: 'in two words "$HOME"\n',
    });
  });
});

describe('several commands in one call', () => {
  const engine = new ForgetfulEngine();
  const sh = (script: string): string[] => ['sh', '-c', script];

  it('each have their own exit code and output, and their words as they are', async () => {
    const commands = [['printf', '%s', `it's "$HOME"`], sh('echo out; printf why >&2; exit 7'), ['true']];
    expect(await execAll(engine, 'app', commands, 10)).toEqual([
      { code: 0, stdout: `it's "$HOME"`, stderr: '' },
      { code: 7, stdout: 'out\n', stderr: 'why' },
      { code: 0, stdout: '', stderr: '' },
    ]);
  });

  it('fail from the one on during which the call ends', async () => {
    const commands = [['true'], sh('echo ended >&2; kill $PPID'), ['true']];
    const [before, during, after] = await execAll(engine, 'app', commands, 10);
    expect([before?.code, during, after]).toEqual([0, { code: 1, stdout: '', stderr: 'ended\n' }, during]);
  });
});
