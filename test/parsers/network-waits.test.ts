import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { stretched } from '../../scripts/time-limit';
import { provideImages } from '../e2e/support/test-images';
import { SCRIPT_FILES } from './rabbitmq-broker';

const NAME = `e2e-waits-${process.pid}`;
const TOOLS = 'cdktf-brokers-test/network-tools:trixie';
const BIN = '/opt/brokers/bin';
/** An address in TEST-NET-1. Packets to it are dropped, to simulate a machine that is gone. */
const GONE = '192.0.2.1';

beforeAll(async () => {
  await provideImages();
  const { rabbitmq } = engineImages();
  const options = ['--detach', '--init', '--name', NAME, '--hostname', 'n-1', '--add-host', `n-2:${GONE}`];
  const variables = ['--env', 'RABBITMQ_NODENAME=rabbit@n-1'];
  await must('docker', 'run', ...options, ...variables, '--entrypoint', 'sleep', rabbitmq, '600');
  const own = ['--rm', '--network', `container:${NAME}`, '--cap-add', 'NET_ADMIN'];
  await must('docker', 'run', ...own, TOOLS, 'iptables', '-w', '-A', 'OUTPUT', '-d', GONE, '-j', 'DROP');
  const root = mkdtempSync(join(tmpdir(), 'brokers-waits-'));
  const files = {
    ...SCRIPT_FILES,
    '/etc/brokers/cluster': 'mnesia\nrabbit@n-2\n',
    '/run/brokers/.keep': '',
  };
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text, { mode: 0o755 });
    }
    await must('docker', 'cp', `${root}/.`, `${NAME}:/`);
  } finally {
    rmSync(root, { recursive: true });
  }
});

afterAll(async () => {
  await must('docker', 'rm', '--force', '--volumes', NAME);
});

/** Runs a command in the container, and fails when it takes longer than `seconds`. */
async function within(seconds: number, ...command: string[]): ReturnType<typeof run> {
  const answer = await run('docker', [
    'exec',
    NAME,
    'timeout',
    '--signal',
    'KILL',
    String(stretched(seconds)),
    ...command,
  ]);
  expect(answer.code).not.toBe(137);
  return answer;
}

describe('on the way to a machine whose packets get lost', () => {
  it('a connection is given up', async () => {
    expect((await within(8, `${BIN}/rabbitmq-health`, 'n-2')).code).not.toBe(0);
  });

  it('readiness keeps to its time', async () => {
    const answer = await within(10, `${BIN}/rabbitmq-node`, 'ready', '--wait', '1');
    expect(answer).toMatchObject({ code: 1, output: 'n-2 does not accept AMQP connections yet\n' });
  });

  it('a tool is ended, whatever limit it has of its own', async () => {
    const command = ['rabbitmqctl', '--quiet', '--node', 'rabbit@n-2', 'eval', 'ok.'];
    const answer = await within(25, 'env', 'LIMIT=4', `${BIN}/rabbitmq-cli`, ...command);
    expect(answer.code).not.toBe(0);
    expect(answer.output).toContain('Error: rabbitmqctl has no answer after 4 s');
  });
});

it('a command of the engine has a limit', async () => {
  const late = await new DockerCommand().exec(NAME, ['sleep', '60'], { limitSeconds: 1 });
  expect(late.code).toBe(124);
  expect(late.stderr).toContain('docker exec timed out after 1 s');
});
