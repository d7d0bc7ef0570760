import { nodeScript } from '../../lib/core/node/script';
import { copyInto } from '../../lib/rollout/agent/copies';
import { DockerCommand } from '../../lib/rollout/agent/docker-command';
import { CommandResult, eventually, must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';

const NAME = `e2e-valkey-backup-${process.pid}`;
const HOST = { ROLE: 'server', ADDRESS: '127.0.0.1', PRIMARY_NAME: 'cache' };
const LOGIN = 'user inner on nopass ~* &* +@all';
const SERVER =
  'valkey-server /etc/server.conf --daemonize yes && until valkey-cli dbsize | grep -qx "[0-9]*"; do sleep 0.1; done';

function shell(code: string): Promise<CommandResult> {
  return run('docker', ['exec', NAME, 'timeout', '120', 'bash', '-ec', `PATH+=:/opt/brokers/bin; ${code}`]);
}

async function output(code: string): Promise<string> {
  const told = await shell(code);
  expect(told.code, told.output).toBe(0);
  return told.stdout.trim();
}

/** Sets `maxmemory` to a percentage of the memory that the server used when it wrote the dump. */
const limited = (percent: number, policy: string): string =>
  `echo "$(($(</used) * ${percent} / 100)) 16 no" >/etc/valkey/limits
  echo 'maxmemory-policy ${policy}' >/etc/valkey/valkey.conf;`;

beforeAll(async () => {
  const variables = Object.entries(HOST).map(([name, value]) => `--env=${name}=${value}`);
  const options = ['--init', '--network=none', '--entrypoint=sleep', `--name=${NAME}`, ...variables];
  await must('docker', 'run', '--detach', ...options, engineImages().valkey, '1800');
  const files = {
    '/opt/brokers/bin/valkey-backup': nodeScript('valkey-backup').text,
    '/opt/brokers/bin/valkey-common': nodeScript('valkey-common').text,
    '/opt/brokers/bin/valkey-rules': nodeScript('valkey-rules').text,
    '/etc/brokers/manifest': '',
    '/etc/brokers/secrets/inner-password': 'any',
    '/etc/valkey/members': 'cache-1 127.0.0.1\n',
    '/etc/server.conf': `${LOGIN}\ndir /var/lib/valkey\nappendonly yes\nenable-debug-command yes\n`,
    '/etc/sentinel.conf': `${LOGIN}\nsentinel monitor cache 127.0.0.1 6379 1\n`,
  };
  const copies = Object.entries(files).map(([to, text]) => ({ to, text, mode: 0o755 }));
  await copyInto(new DockerCommand(), NAME, copies);
  await output(`mkdir -p /var/lib/valkey; valkey-server /etc/sentinel.conf --sentinel --daemonize yes; ${SERVER}
    valkey-cli debug populate 100 big 100000
    valkey-cli debug set-active-expire 0
    valkey-cli set long 1 ex 9000; valkey-cli set short 1 px 1
    valkey-cli save; cp /var/lib/valkey/dump.rdb /dump.rdb
    valkey-check-rdb /dump.rdb | sed -n "s/.*used-mem = '\\(.*\\)'/\\1/p" >/used`);
});

afterAll(() => run('docker', ['rm', '--force', '--volumes', NAME]));

describe('the backup of a Valkey server', () => {
  it.each([
    [70, 'allkeys-lru', 1, 'allkeys-lru would evict keys: deploy more memoryMiB'],
    [70, '"Volatile-TTL"', 1, 'volatile-ttl would evict keys'],
    [40, 'noeviction', 1, 'deploy more memoryMiB'],
    [70, 'noeviction', 0, 'writes may be rejected'],
    [98, 'allkeys-lru', 0, 'allkeys-lru may evict up to 5%'],
    [100, 'allkeys-lru', 0, /^keys in the backup that have expired since: 1 of 102\s*$/],
    [0, 'allkeys-lru', 0, /^keys in the backup that have expired since: 1 of 102\s*$/],
  ])('is checked against %d percent of its memory with %s', async (percent, policy, code, words) => {
    const told = await shell(
      `${limited(percent, policy)} valkey-backup check /dump.rdb trial; valkey-backup preview /dump.rdb`,
    );
    expect(told.output).toMatch(words);
    expect(told.code).toBe(code);
  });

  it('has the same counts after a restore, although a key has expired', async () => {
    const recorded = /^100 lasting keys\n2 keys with an expiry\n/;
    expect(await output('valkey-backup count')).toMatch(recorded);
    // As the entry point would, use the dump as the base of the append-only file.
    await output(`valkey-cli shutdown nosave; cd /var/lib/valkey; echo kept >cluster-id; cp /dump.rdb staged
      valkey-backup restore staged 0; mkdir appendonlydir; mv dump.rdb appendonlydir/base.rdb
      echo 'file base.rdb seq 1 type b' >appendonlydir/appendonly.aof.manifest; ${SERVER}`);
    expect(await output('valkey-cli exists short; valkey-backup count')).toContain('1 keys with an expiry');
    expect(await eventually('a count', 60, () => output('valkey-backup count restored'))).toMatch(recorded);
    expect(await output('cat /var/lib/valkey/cluster-id')).toBe('kept');
  });
});
