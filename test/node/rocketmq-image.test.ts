import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandResult, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';

function runInImage(...command: readonly string[]): Promise<CommandResult> {
  const options = ['--rm', '--network=none', '--hostname=localhost', '--entrypoint=env'];
  return run('docker', ['run', ...options, engineImages().rocketmq, ...command]);
}

async function runJava(file: string): Promise<string> {
  const source = readFileSync(join(__dirname, file), 'utf8');
  const script = `printf %s "$1" >/tmp/Main.java && java -cp '/opt/rocketmq/lib/*' /tmp/Main.java`;
  return (await runInImage('sh', '-c', script, 'sh', source)).output;
}

it('a proxy starts although its first request times out', async () => {
  const script = readFileSync(join(__dirname, 'rocketmq-slow-name-server.py'), 'utf8');
  const { code, output } = await runInImage('python3', '-c', script);
  expect(output).toContain('ignored a request');
  expect(code, output).toBe(0);
});

it("a redelivery of another group's message ends before the offset advances, and blocks no response", async () => {
  const output = await runJava('RemoteRedelivery.java');
  expect(output.match(/(?<=^step: ).*/gm), output).toEqual([
    'checkpoint stored',
    'offset may advance',
    'responses arrive',
  ]);
});

it('an idle broker sleeps but stores the same', async () => {
  const output = await runJava('IdleBroker.java');
  expect(output.match(/(?<=^step: ).*/gm), output).toEqual([
    '0 slots differ from their file',
    'transaction recorded',
    'transaction recorded',
    'sleeps afterwards',
  ]);
});

it('a declared group starts at the oldest message after retention has deleted earlier ones', async () => {
  const script = readFileSync(join(__dirname, 'rocketmq-late-group.py'), 'utf8');
  const { output } = await runInImage('python3', '-c', script);
  expect(output.match(/(?<=^step: ).*/gm), output).toEqual([
    'stored from 6',
    'declared pulls from 6, and pops 6',
    'other pulls from the end, and pops 1',
  ]);
});
