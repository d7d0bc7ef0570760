import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { packScripts } from '../../lib/core/node/archive';
import { brokerScripts } from '../../lib/rabbitmq/service/node-scripts';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { until } from './proxy-container';

const NAME = `e2e-entry-point-${process.pid}`;
const BIN = '/opt/brokers/bin';
const { rabbitmq: IMAGE } = engineImages();
/** The same capabilities as a real cluster's containers have. */
const CAPABILITIES = ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'KILL', 'SETGID', 'SETUID'];

/** Stands in for the broker: prints a last line, and exits as instructed. */
const SERVER = `#!/bin/bash
trap 'echo "bye amqp://link:hidden@far"; kill $!; exit 0' TERM
echo "serves as $(id -un)"
[[ -z $RUNNING_UNDER_SYSTEMD ]] || echo "replaces its start script"
sleep infinity &
wait
exit 7
`;
/** A `sed` that delays every line, to simulate a slow log filter. */
const SLOW_SED = `#!/bin/bash
/usr/bin/sed "$@" | while IFS= read -r line; do sleep 0.3; printf '%s\\n' "$line"; done
`;
/** Holds the lock on the store, as another broker would. */
const HOLD = `#!/bin/bash
mkdir -p /var/lib/rabbitmq/mnesia
flock /var/lib/rabbitmq/mnesia/.lock sleep infinity &
sleep 0.5
exec ${BIN}/warren-store
`;

/** Starts a container of a broker with `command`, and waits until its log has `line`. */
async function start(
  command: string,
  line: string,
  { conf = '\n', cluster = 'khepri\nrabbit@n-1\n', files = {}, flag = '' } = {},
): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'brokers-entry-point-'));
  const scripts = packScripts(brokerScripts()).map(({ name, text }) => [`${BIN}/${name}`, text] as const);
  const all = {
    ...Object.fromEntries(scripts),
    [`${BIN}/warren-hand-back`]: '#!/bin/sh\necho "handed back amqp://link:hidden@far"\n',
    '/usr/lib/rabbitmq/bin/rabbitmq-server': SERVER,
    '/usr/local/bin/sed': SLOW_SED,
    '/etc/brokers/cluster': cluster,
    '/etc/brokers/manifest':
      '0644 root restart /etc/rabbitmq/conf.d/user.conf\n0400 root none /etc/brokers/secrets/far\n',
    '/etc/brokers/delivered/etc/rabbitmq/conf.d/user.conf': conf,
    '/etc/brokers/secrets/far': 'hidden\n',
    ...files,
  };
  try {
    for (const [path, text] of Object.entries(all)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text, { mode: path.startsWith('/etc/') ? 0o644 : 0o755 });
    }
    const capabilities = CAPABILITIES.map((name) => `--cap-add=${name}`);
    const options = ['--init', '--network=none', '--cap-drop=ALL', ...capabilities];
    const variables = ['RABBITMQ_NODENAME=rabbit@n-1', 'ACTIVE_HOST=n-2', `REQUIRED_FLAG=${flag}`];
    const environment = [...variables, 'DECLARED_VERSION=4.3'].map((variable) => `--env=${variable}`);
    const image = ['--entrypoint', `${BIN}/${command}`, IMAGE];
    await must('docker', 'create', '--name', NAME, ...options, ...environment, ...image);
    await must('sh', '-c', `tar -C ${root} --owner=0 --group=0 -c . | docker cp - ${NAME}:/`);
    await must('docker', 'start', NAME);
  } finally {
    rmSync(root, { recursive: true });
  }
  await until(`its log has "${line}"`, 15, async () => (await logs()).includes(line));
}

const logs = async (): Promise<string> => (await run('docker', ['logs', NAME])).output;
const inspect = (what: string): Promise<string> => must('docker', 'inspect', '--format', what, NAME);
const SHOVEL = 'shovel = @@secret-uri:far@@\n';

/** Stops the container gracefully, and returns its exit code. */
async function stop(): Promise<string> {
  await must('docker', 'stop', '--time', '20', NAME);
  return inspect('{{.State.ExitCode}}');
}

afterEach(async () => {
  await must('docker', 'rm', '--force', '--volumes', NAME);
});

it('starts the broker as the official images do', async () => {
  await start('rabbitmq-entrypoint', 'serves');
  await expect.poll(logs).toContain('replaces its start script');
});

describe('a stop of a broker', () => {
  it.each([
    ['on its own', 'rabbitmq-entrypoint', {}],
    ['whose log is freed of passwords', 'rabbitmq-entrypoint', { conf: SHOVEL }],
    ['that stands by', 'warren-standby', {}],
  ])('%s reaches it, and its last line the log', async (_, command, options) => {
    await start(command, 'serves as rabbitmq', options);
    expect(await stop()).toBe('0');
    const said = await logs();
    expect(said).toMatch(/^bye amqp:\/\/link:.*@far$/m);
    expect(said.includes('hidden')).toBe(command === 'rabbitmq-entrypoint' && !('conf' in options));
  });

  it('whose log is freed of passwords ends with its own failure', async () => {
    await start('rabbitmq-entrypoint', 'serves', { conf: SHOVEL });
    await must('docker', 'exec', NAME, 'pkill', '-x', 'sleep');
    await must('docker', 'wait', NAME);
    expect(await inspect('{{.State.ExitCode}}')).toBe('7');
  });

  it.each([
    ['the store', 'hold', 'khepri\nrabbit@n-1\n'],
    ['another node', 'rabbitmq-entrypoint', 'mnesia rabbit@n-1\nrabbit@n-1\nrabbit@n-2\n'],
  ])('that waits for %s is no failure', async (_, command, cluster) => {
    await start(command, '', { cluster, files: { [`${BIN}/hold`]: HOLD } });
    const started = ['exec', NAME, 'test', '-e', '/run/brokers/started'];
    await until('it has begun', 15, async () => (await run('docker', started)).code === 0);
    expect(await stop()).toBe('0');
    expect(await logs()).not.toContain('serves');
  });
});

describe('a node without data', () => {
  const cluster = 'khepri\nrabbit@n-1\nrabbit@n-2\nrabbit@n-3\n';
  const node = (...words: string[]): ReturnType<typeof run> =>
    run('docker', ['exec', NAME, `${BIN}/rabbitmq-node`, ...words]);

  it('does not bootstrap a cluster while others do not answer, whatever folders it has, until that is confirmed', async () => {
    const files = { '/var/lib/rabbitmq/mnesia/rabbit@n-1/rabbit_serial': '' };
    await start('rabbitmq-entrypoint', 'waits for n-2 n-3, which may have the messages', { cluster, files });
    expect((await node('ready', '--explain')).output).toMatch(
      /^cause: waiting\nhas no data, and waits for n-2 n-3/,
    );
    expect((await node('begin')).output).toContain('loses all messages on the nodes that do not answer');
    expect(await logs()).not.toContain('serves');
    await node('begin', '--without-their-data');
    await until('it starts', 15, async () => (await logs()).includes('serves'));
  });
});

it('a broker stands by although somebody has removed the lock file of the store', async () => {
  const hold = HOLD.replace('mnesia/.lock', 'mnesia');
  await start('hold', 'standing by', { files: { [`${BIN}/hold`]: hold } });
  expect(await logs()).not.toContain('serves');
});

describe('data of an earlier series', () => {
  const of = (flags: string): Parameters<typeof start>[2] => ({
    flag: 'rabbitmq_4.2.0',
    files: { '/var/lib/rabbitmq/mnesia/rabbit@n-1-feature_flags': flags },
  });

  it('are left as they are where no upgrade leads from them', async () => {
    await start(
      'rabbitmq-entrypoint',
      'declare its previous version first',
      of("[quorum_queue,'rabbitmq_4.0.0'].\n"),
    );
    await must('docker', 'wait', NAME);
    expect(await inspect('{{.State.ExitCode}}')).toBe('1');
    expect(await logs()).toContain(
      '[ALERT] the data of this node is missing feature flag rabbitmq_4.2.0, without which RabbitMQ 4.3 would damage it',
    );
    expect(await logs()).not.toContain('serves');
  });

  it('are taken over where one does', async () => {
    await start('rabbitmq-entrypoint', 'serves', of("[khepri_db,'rabbitmq_4.0.0','rabbitmq_4.2.0'].\n"));
    expect(await stop()).toBe('0');
  });

  it('are distinguished from those of a first boot that was cut off', async () => {
    await start('rabbitmq-entrypoint', 'serves', { flag: 'rabbitmq_4.2.0' });
    expect(await stop()).toBe('0');
    const flags = '/var/lib/rabbitmq/mnesia/rabbit@n-1-feature_flags';
    const write = `mkdir -p root/${dirname(flags)} && echo '[].' >root/${flags} && tar -C root -c . | docker cp - ${NAME}:/`;
    await must('sh', '-c', `cd "$(mktemp -d)" && ${write} && rm -r root`);
    await must('docker', 'start', NAME);
    await until('it serves again', 15, async () => (await logs()).split('serves as').length === 3);
    expect(await stop()).toBe('0');
  });
});
