import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { nodeScript } from '../../lib/core/node/script';

const SERVER = 'trap "echo stopped; exit 7" TERM; echo started; while :; do sleep 0.05; done';

/** Runs `server`, and sends `stops` SIGTERMs to the script alone once it has printed something. */
async function runServer(handOver: string, server: string, stops: number): Promise<object> {
  const script = nodeScript('run-server').text.replace('timeout 30 /opt/brokers/bin/', 'timeout 1 ');
  const child = spawn('bash', ['-c', script, 'run-server', handOver, 'bash', '-c', `sleep 0.2; ${server}`]);
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  const closed = once(child, 'close');
  await once(child.stdout, 'data');
  for (let sent = 0; sent < stops; sent++) {
    child.kill('SIGTERM');
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await closed;
  return { code: child.exitCode, lines: output.trim().split('\n') };
}

it.each([
  ['hands over before the server stops', 'echo handed over', 1, ['handed over']],
  ['hands over once for two signals', 'echo handed over', 2, ['handed over']],
  ['stops the server after a hand-over that fails', 'false', 1, []],
  ['stops it after one that hangs', 'sleep 600', 2, []],
])('%s', async (_, handOver, stops, between) => {
  expect(await runServer(handOver, SERVER, stops)).toEqual({
    code: 7,
    lines: ['started', ...between, 'stopped'],
  });
});

it.each([
  ['exit 0', 0],
  ['exit 3', 3],
  ['kill -KILL $$', 137],
])('ends with a server that runs %s, without a hand-over', async (end, code) => {
  expect(await runServer('echo handed over', `echo started; ${end}`, 0)).toEqual({
    code,
    lines: ['started'],
  });
});
