import { eventually } from '../../scripts/command';
import { LOGIN, SERVER, useValkeyContainer } from './valkey-container';

const { shell, output } = useValkeyContainer('backup', ['valkey-backup'], {
  '/etc/server.conf': `${LOGIN}\ndir /var/lib/valkey\nappendonly yes\nenable-debug-command yes\n`,
  '/etc/sentinel.conf': `${LOGIN}\nsentinel monitor cache 127.0.0.1 6379 1\n`,
});

/** Sets `maxmemory` to a percentage of the memory that the server used when it wrote the dump. */
const limited = (percent: number, policy: string): string =>
  `echo "$(($(</used) * ${percent} / 100)) 16 no" >/etc/valkey/limits
  echo 'maxmemory-policy ${policy}' >/etc/valkey/valkey.conf;`;

beforeAll(async () => {
  await output(`mkdir -p /var/lib/valkey; valkey-server /etc/sentinel.conf --sentinel --daemonize yes; ${SERVER}
    valkey-cli debug populate 100 big 100000
    valkey-cli debug set-active-expire 0
    valkey-cli set long 1 ex 9000; valkey-cli set short 1 px 1
    valkey-cli save; cp /var/lib/valkey/dump.rdb /dump.rdb
    valkey-check-rdb /dump.rdb | sed -n "s/.*used-mem = '\\(.*\\)'/\\1/p" >/used`);
});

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
