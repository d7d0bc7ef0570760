import { made } from '../valkey/replication-fixture';
import { LOGIN, SERVER, useValkeyContainer } from './valkey-container';

const MEMORY_LINES =
  made()
    .file('server', 'valkey.conf')
    .match(/^(?:maxmemory|client-|save ).*/gm) ?? [];
const { output } = useValkeyContainer(
  'buffers',
  ['valkey-node', 'valkey-warnings', 'valkey-discarded', 'valkey-takes-writes'],
  {
    '/etc/valkey/limits': made().file('server', 'limits'),
    '/etc/server.conf': [LOGIN, 'enable-debug-command yes', ...MEMORY_LINES].join('\n'),
  },
);
const WRITES = 'valkey-cli -r 20 set written 1 | grep -c OK || true';
const UNLIMITED = "valkey-cli config set maxmemory-clients 0 client-output-buffer-limit 'normal 0 0 0'";

/** Starts a new server with 16 keys for each MiB of data, and the key `page` of 1 MiB. */
const start = (dataMiB: number, policy = 'noeviction'): Promise<string> =>
  output(`valkey-cli shutdown nosave || true; mkdir -p /var/lib/valkey; ${SERVER}
    valkey-cli config set maxmemory-policy ${policy}; valkey-cli setrange page 1040000 x
    valkey-cli debug populate ${16 * dataMiB} key 65000; valkey-cli set written 1`);

/** Runs `code` while `clients` connections have sent `request`, and read nothing. */
const runStalled = (clients: number, request: string, code: string): Promise<string> =>
  output(`printf '${request}' >/request
    for _ in {1..${clients}}; do exec {socket}<>/dev/tcp/127.0.0.1/6379; cat /request >&$socket; done
    sleep 1.5; ${code}`);

const pipeline = (reads: number): string => 'GET page\\n'.repeat(reads);

describe.each(['noeviction', 'allkeys-lru'])('a half-full Valkey server with %s', (policy) => {
  it.each([
    ['one client stalls on 300 MiB', 1, pipeline(300)],
    ['one client stalls on 550 MiB', 1, pipeline(550)],
    ['12 clients stall on 60 MiB each', 12, pipeline(60)],
    ['one command asks for 1200 MiB', 1, `MGET${' page'.repeat(1200)}\\n`],
    ['a transaction asks for 1200 MiB', 1, `MULTI\\n${pipeline(1200)}EXEC\\n`],
  ])('takes writes and keeps its keys when %s', async (_, clients, request) => {
    await start(256, policy);
    expect(await runStalled(clients, request, `${WRITES}; valkey-cli dbsize`)).toBe('20\n4098');
    const [, peak] = /used_memory_peak:(\d+)/.exec(await output('valkey-cli info memory')) ?? [];
    expect(Number(peak)).toBeLessThan(512 * 2 ** 20);
  });
});

describe('a nearly full Valkey server', () => {
  it('keeps three quarters of a cache when a client stalls', async () => {
    await start(500, 'allkeys-lru');
    expect(Number(await runStalled(1, pipeline(550), 'valkey-cli dbsize'))).toBeGreaterThan(6000);
  });

  it('takes writes again after the soft limit has ended a stalled client', async () => {
    await start(470);
    const shorten = `valkey-cli config set client-output-buffer-limit "$(sed -n 's/^client-[^ ]* \\(normal .*\\) 60$/\\1 1/p' /etc/server.conf)"`;
    expect(await runStalled(1, pipeline(70), `${WRITES}; ${shorten}; sleep 4; ${WRITES}`)).toBe('0\nOK\n20');
  });
});

describe('the status of a Valkey server', () => {
  const EXPLAIN = 'valkey-node ready --explain 2>&1 || true';

  it('names client buffers that block writes', async () => {
    await start(256);
    await output(UNLIMITED);
    expect(await runStalled(1, pipeline(300), `${WRITES}; ${EXPLAIN}`)).toMatch(
      /^0\nFULL: it rejects writes while client buffers take [23]\d\d MiB of maxmemory \(512 MiB\)$/,
    );
  });

  it('names data that blocks writes', async () => {
    await start(515);
    expect(await runStalled(1, pipeline(30), EXPLAIN)).toContain('until you delete keys');
  });

  it('warns of large client buffers', async () => {
    await start(1, 'allkeys-lru');
    expect(await output('valkey-warnings')).toBe('');
    expect(await runStalled(1, pipeline(80), 'valkey-warnings; valkey-node describe')).toMatch(
      /^client buffers take \d\d MiB of maxmemory \(512 MiB\).*\n.*, \d\d MiB used by client buffers$/,
    );
  });
});

describe('the write check of a Valkey server', () => {
  const CHECK = 'valkey-takes-writes 2>&1 || true';
  /** Only the last condition fails, because this container has no sentinel. */
  const PASSES = 'no sentinel answers';

  it.each([
    ['allkeys-lru', '', PASSES],
    ['volatile-lru', 'expire page 999', PASSES],
    ['volatile-lru', '', 'cause: maxmemory '],
    ['noeviction', 'expire page 999', 'cause: maxmemory '],
  ])('judges %s just below the limit, after "%s"', async (policy, command, answer) => {
    await start(507, policy);
    expect(await output(`valkey-cli ${command || 'ping'}; ${CHECK}`)).toContain(answer);
  });

  it.each([
    ['config set maxmemory 16mb', /cause: maxmemory-lowered \S+ 536870912\n/],
    [
      'config set min-replicas-to-write 1',
      /cause: writes-rejected .*\n.* has 0 replicas in sync, and needs 1 /,
    ],
    ['acl setuser inner -set', /cause: writes-rejected .*\nthe primary rejects writes: NOPERM/],
    ['client pause 60000 write', /cause: writes-paused /],
  ])('fails after %s', async (command, answer) => {
    await start(32);
    expect(await output(`valkey-cli ${command}; ${CHECK}`)).toMatch(answer);
  });
});
