import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { CommandResult, Engine } from '../../../../lib/rollout/agent/engine/engine';
import { execAll } from '../../../../lib/rollout/agent/engine/exec-all';

/** Runs container commands locally, and never signals the end of the input. */
class ForgetfulEngine extends Engine {
  public override async run(args: readonly string[], input?: string): Promise<CommandResult> {
    const [program = '', ...others] = args.slice(args.indexOf('app') + 1);
    const child = spawn(program, others, { stdio: 'pipe' });
    // On a busy machine a command may exit before it is written to and close the pipe. Its exit code reports
    // that.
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
    'finishes even if the engine does not signal the end (%#)',
    async (input) => {
      expect((await engine.exec('app', ['cat'], { input })).stdout).toBe(input);
    },
  );

  it('keeps its own exit code and its arguments', async () => {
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

  it('each keep their own exit code, output and arguments', async () => {
    const commands = [['printf', '%s', `it's "$HOME"`], sh('echo out; printf why >&2; exit 7'), ['true']];
    expect(await execAll(commands, (command) => engine.exec('app', command))).toEqual([
      { code: 0, stdout: `it's "$HOME"`, stderr: '' },
      { code: 7, stdout: 'out\n', stderr: 'why' },
      { code: 0, stdout: '', stderr: '' },
    ]);
  });

  it('fail from the command during which the call exits', async () => {
    const commands = [['true'], sh('echo ended >&2; kill $PPID'), ['true']];
    const [before, during, after] = await execAll(commands, (command) => engine.exec('app', command));
    expect([before?.code, during, after]).toEqual([0, { code: 1, stdout: '', stderr: 'ended\n' }, during]);
  });
});
