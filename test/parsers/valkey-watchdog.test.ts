/** Runs the watchdog beside a real server, in the Bash of the image. */
import { LOGIN, SERVER, useValkeyContainer } from './valkey-container';

const { output } = useValkeyContainer('watchdog', ['valkey-watchdog', 'valkey-offsets', 'valkey-fate'], {
  '/etc/server.conf': LOGIN,
  '/etc/valkey/valkey.conf': 'min-replicas-to-write 1\n',
  '/etc/valkey/down-after': '5000\n',
});
const AWAIT_TICK = `valkey-cli config resetstat >/dev/null
  until valkey-cli info commandstats | grep -q cmdstat_wait; do sleep 0.2; done`;

it('replaces a loop that hangs', async () => {
  const log = await output(`${SERVER}; mkdir -p /run/valkey /run/brokers
    valkey-watchdog &>/log &
    ${AWAIT_TICK}
    kill -STOP $(grep -lsx "PPid:.$!" /proc/[0-9]*/status | cut -d / -f 3 | xargs -I @ grep -lsx valkey-watchdog /proc/@/comm | cut -d / -f 3)
    sleep 1; ${AWAIT_TICK}
    cat /log`);
  expect(log).toContain('restarts its watchdog');
});

it('goes on at once if the timeout of a read comes after the end of an answer', async () => {
  const log = await output(`kill -KILL $(grep -lsx valkey-watchdog /proc/[0-9]*/comm | cut -d / -f 3) || true
    ${SERVER}; mkdir -p /run/valkey /run/brokers; rm -f /run/brokers/watchdog.lock
    (
      read() { builtin read "$@" || return; [[ \${part:-} != repl_backlog_histlen:* ]] || return 142; }
      export -f read
      exec valkey-watchdog &>/log
    ) &
    for tick in 1 2 3; do timeout 20 bash -c '${AWAIT_TICK}'; done; echo ticks`);
  expect(log).toMatch(/ticks$/);
});
