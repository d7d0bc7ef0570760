import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { CommandResult, Engine } from '../../../lib/rollout/agent/engine';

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
