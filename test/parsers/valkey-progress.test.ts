import { LOGIN, SERVER, useValkeyContainer } from './valkey-container';

const SLOW_LOAD = '--key-load-delay 20000 --loading-process-events-interval-bytes 1024';
const CONF = [LOGIN, 'enable-debug-command yes', 'rdbcompression no', 'repl-diskless-sync-delay 0'];
const { output } = useValkeyContainer('progress', ['valkey-progress'], {
  '/etc/server.conf': [...CONF, 'bind 127.0.0.1', 'dir /var/lib/valkey', 'appendonly yes'].join('\n'),
});

/** Expects two reports of `task`, of which the second has less left. */
async function expectAdvance(task: string): Promise<void> {
  const lines =
    await output(`measure() { valkey-progress | grep -F "${task}" | grep -v '^progress: 0 ' | cut -d ' ' -f 3 | grep .; }
    until first=$(measure); do sleep 0.1; done
    until second=$(measure) && [[ $second != "$first" ]]; do sleep 0.1; done; echo $first $second`);
  const [first = NaN, second] = lines.split(' ').map(Number);
  expect(second).toBeLessThan(first);
}

describe('the progress of a Valkey server', () => {
  it('is empty while it serves', async () => {
    await output(`mkdir -p /var/lib/valkey /run/valkey; ${SERVER}; valkey-cli debug populate 50000 key 2000
      valkey-cli bgrewriteaof; while valkey-cli info | grep aof_rewrite_in_progress:1; do sleep 0.1; done`);
    expect(await output('valkey-progress')).toBe('');
  });

  it('follows the check of its files', async () => {
    const line = await output(`valkey-cli shutdown nosave; touch /run/valkey/waiting
      while [[ -e /run/valkey/waiting ]]; do valkey-check-aof /var/lib/valkey/*/*.manifest; done &>/dev/null &
      until valkey-progress | grep .; do :; done; rm /run/valkey/waiting`);
    expect(line).toMatch(/^progress: \d+ \d+ bytes is checking appendonly.aof.2.base.rdb/);
  });

  it('follows the load', async () => {
    await output(`valkey-server /etc/server.conf --daemonize yes ${SLOW_LOAD}`);
    await expectAdvance('bytes is loading its data');
    await output(`valkey-cli config set key-load-delay 0
      until valkey-cli dbsize | grep -qx 50000; do sleep 0.1; done`);
  });

  it('follows a full sync', async () => {
    await output(`cp -r /var/lib/valkey /tmp/primary
      valkey-server /etc/server.conf --daemonize yes --bind 127.0.0.2 --dir /tmp/primary --rdb-key-save-delay 200
      valkey-cli config set key-load-delay 20000; valkey-cli replicaof 127.0.0.2 6379`);
    await expectAdvance("keys waits for the primary's snapshot");
    await expectAdvance("bytes is loading the primary's data");
  });
});
