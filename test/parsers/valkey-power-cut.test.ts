import { useValkeyContainer } from './valkey-container';

/** The second at which the power was cut. */
const CUT = 1_700_000_000;
const FILE = 'appendonly.aof.1.incr.aof';
const WRITE = String.raw`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n`;
const TORN = String.raw`*3\r\n$3\r\nSE`;
const MULTI = String.raw`*1\r\n$5\r\nMULTI\r\n`;
const ZEROS = String.raw`\0\0\0\0`;
/** The server takes all that follows this wrong length for an incomplete write. */
const WRONG_LENGTH = String.raw`*3\r\n$9999\r\nSET\r\n`;

const { output } = useValkeyContainer('power-cut', ['valkey-disk', 'valkey-role'], {
  '/etc/server.conf': 'dir /var/lib/valkey\nappendonly yes\naof-timestamp-enabled yes\n',
});

const stamp = (second: number): string => String.raw`#TS:${second}\r\n`;

/**
 * Prepares the former primary, whose append-only file has `content`, and returns the last line that it prints.
 * Its replica has restarted too, and wrote to its own disk 5 ms after the primary.
 * @param before shell commands that run first
 */
async function preparePrimary(content: string, modified = CUT, before = ''): Promise<string | undefined> {
  const printed = await output(`set -uo pipefail
    source valkey-common; source valkey-disk; source valkey-role
    install -d -o "$user" "$COPIES" "$STORE"
    cp /etc/server.conf "$COPIES/valkey.conf"
    echo 'file ${FILE} seq 1 type i' >"$(manifest)"
    printf '${content}' >"$STORE/${FILE}"
    touch --date=@${modified} "$STORE/${FILE}" "$JOINED"

    own_home() { chown -R "$user" "$HOME_FOLDER"; }
    waits() { [[ $1 != 'waits to start'* ]] || { echo "$1"; exit; }; }
    accepted() { false; }
    withdraw_loss() { :; }
    elected() { echo "$ADDRESS"; }
    others() { echo replica; }
    ask() { printf '%s\\n' role:slave slave_priority:0 db0:keys=1 written-${CUT}005; }
    ${before}
    prepare_server
    echo "starts with $(grep -ac SET "$STORE/${FILE}") write"`);
  return printed.split('\n').at(-1);
}

describe('a Valkey primary after a power cut of all hosts', () => {
  it.each([
    ['a complete write', ''],
    ['zeros', ZEROS],
    ['an incomplete write', TORN],
    ['an incomplete write and zeros', TORN + ZEROS],
    ['an incomplete transaction', MULTI + WRITE],
    ['an incomplete write in a transaction', MULTI + WRITE + TORN],
    ['an incomplete timestamp', '#TS:17'],
    ['the first byte of a write', '*'],
    ['half of a line end', String.raw`*3\r`],
    ['a write without its last byte', WRITE.slice(0, -2)],
  ])('stays the primary if its file ends with %s', async (_name, end) => {
    expect(await preparePrimary(stamp(CUT) + WRITE + end)).toBe('starts with 1 write');
  });

  it.each([
    ['zeros', ZEROS, 'truncate() { command truncate "$@"; exit; }; tidy_disk'],
    ['an incomplete write', TORN, 'wait() { builtin wait "$@"; exit; }; own_home; damage'],
  ])('stays the primary after a second crash, just after the repair of %s', async (_name, end, crash) => {
    // The last write was slow, so the timestamp alone would make the replica look newer.
    expect(await preparePrimary(stamp(CUT - 2) + WRITE + end, CUT, `(${crash}) || :`)).toBe(
      'starts with 1 write',
    );
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16])(
    'stays the primary after two crashes, each after step %i of the repairs',
    async (step) => {
      const crash = `(steps=0
        for name in touch mv sync truncate rm wait; do
          eval "$name"'() { command "$FUNCNAME" "$@"; ((++steps < ${step})) || exit; }'
        done
        tidy_disk; own_home; damage) || :`;
      const content = stamp(CUT - 2) + WRITE + MULTI + WRITE + TORN + ZEROS;
      expect(await preparePrimary(content, CUT, `${crash}; ${crash}`)).toBe('starts with 1 write');
    },
  );

  it('lets the replica take over if the repair has removed complete writes', async () => {
    expect(await preparePrimary(stamp(CUT - 60) + WRITE + WRONG_LENGTH + stamp(CUT) + WRITE)).toContain(
      'must promote a replica with more',
    );
  });

  it('lets the replica take over if its file was truncated later', async () => {
    expect(await preparePrimary(stamp(CUT - 60) + WRITE + TORN, CUT + 60)).toContain(
      'must promote a replica with more',
    );
  });
});
