/** Counts discarded writes in the files that a watchdog leaves, with the awk and coreutils of the image. */
import { useValkeyContainer } from './valkey-container';

const OFFSETS = '/var/lib/valkey/offsets';
const encode = (...words: string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
/** Its value looks like a command and a timestamp. */
const WRITE = encode('SET', 'key', '\0\r\n*1\r\n#TS:1\n');
const TRANSACTION = encode('MULTI') + WRITE + WRITE + encode('EXEC');
const SIZE = WRITE.length;
const GETACK = encode('REPLCONF', 'GETACK', '*').length;
/** Answers as a replica whose primary has the history `old` up to the offset in `KEPT`. */
const FAKE_CLIENT = `#!/bin/bash
if [[ $* == *127.0.0.1* ]]; then printf '%s\\n' master_host:successor master_link_status:up master_replid2:$OWN
else printf '%s\\n' master_replid2:$THEIRS second_repl_offset:$((KEPT + 1)); fi`;

const { output } = useValkeyContainer('discarded', ['valkey-discarded'], {
  '/usr/local/bin/valkey-cli': FAKE_CLIENT,
  '/offsets/replication-id': 'old\n',
  '/offsets/9.aof': `${WRITE}#TS:1700000000\r\n${WRITE.repeat(3)}`,
  '/offsets/10.aof': encode('SELECT', '0') + TRANSACTION + WRITE.slice(0, -3),
  '/offsets/samples.old': '10 8 0 0\n',
  '/offsets/samples': `1000 9 ${SIZE} 0\n\0\0\0\n5000 10 0 1000\n`,
});

function count(variables: string, then = 'warn'): Promise<string> {
  return output(`rm -f /var/lib/valkey/discarded-writes; cp -r /offsets ${OFFSETS}
    OWN=none THEIRS=old ${variables} valkey-discarded count >/dev/null; test ! -e ${OFFSETS}
    valkey-discarded ${then}`);
}

it.each([
  ['has the first sample', 'KEPT=1000', 'up to 5'],
  ['has two more writes', `KEPT=${1000 + 2 * SIZE}`, 'up to 3'],
  ['has the next request for an acknowledgement too', `KEPT=${1000 + 3 * SIZE + GETACK}`, 'up to 2'],
  ['has a published message among them', `KEPT=${1000 + 2 * SIZE + 5}`, 'up to 5'],
  ['has the first part', 'KEPT=5000', 'up to 2'],
  ['is behind all parts', 'KEPT=20', 'at least 5'],
  ['has forgotten the history', 'KEPT=9000 THEIRS=other', 'up to 5'],
])('counts the writes that are discarded by a successor that %s', async (_title, variables, amount) => {
  expect(await count(variables)).toMatch(new RegExp(`^a failover discarded ${amount} writes .* UTC\\.`));
});

it.each([
  ['has every complete write', `KEPT=${5000 + encode('SELECT', '0').length + TRANSACTION.length}`],
  ['has accepted a partial sync', 'KEPT=0 OWN=old'],
])('reports nothing for a successor that %s', async (_title, variables) => {
  expect(await count(variables)).toBe('');
});

it('ends the alert after an hour, and the warning after a week', async () => {
  expect(await count('KEPT=1000', 'metrics')).toBe('brokers_discarded_writes 5');
  const reports =
    await output(`printf '%s up to\\n' "$((EPOCHSECONDS - 604801)) 7" "$((EPOCHSECONDS - 3601)) 1" \\
    >/var/lib/valkey/discarded-writes; valkey-discarded metrics; valkey-discarded warn`);
  expect(reports).toMatch(/^brokers_discarded_writes 0\na failover discarded up to 1 write that [^\n]*$/);
});
