import { python } from './python';

/** A zxid, or a zxid with the type and the session of its transaction. */
type Entry = number | readonly [zxid: number, type: number, session: number];
/** For each snapshot, its sessions or its bytes in hex. For each log, its entries. */
type Files = Readonly<Record<string, readonly Entry[] | string>>;

const [CREATE_SESSION, CLOSE_SESSION] = [-10, -11];
const MINUTE = 1000;
/** A snapshot with the sessions 1 to 3 of server 1, as compressed by snappy-java. */
const SNAPPY =
  '82534e415050590000000001000000010000002f9c01205a4b534e00000002ff0d0114000000030100050110010000' +
  '75300d0c00021d0c0003010c0078fe01008a0100';

const PROGRAM = `
import gzip, io, struct, tarfile, tempfile, zlib
from pathlib import Path
import zookeeper_backup_files as stored
from node_command import CommandError
def content(name, rows):
    if isinstance(rows, str):
        return bytes.fromhex(rows)
    if "snapshot" in name:
        sessions = b"".join(struct.pack(">qi", each, 9) for each in rows)
        plain = b"ZKSN" + struct.pack(">iqi", 2, -1, len(rows)) + sessions + b"\\0\\0\\0\\1/"
        return gzip.compress(plain) if name.endswith(".gz") else plain
    rows = [each if isinstance(each, list) else [each, 5, 0] for each in rows]
    bodies = [struct.pack(">qiqqi", session, 0, zxid, 0, kind) for zxid, kind, session in rows]
    entries = [struct.pack(">qi", zlib.adler32(each), len(each)) + each + b"B" for each in bodies]
    return b"ZKLG" + bytes(12) + b"".join(entries) + bytes(64)
with tempfile.TemporaryDirectory() as folder:
    with tarfile.open(f"{folder}/data.tar", "w") as tar:
        for name, rows in given["files"].items():
            entry, data = tarfile.TarInfo(f"version-2/{name}"), content(name, rows)
            entry.size, entry.mtime = len(data), given["time"]
            tar.addfile(entry, io.BytesIO(data))
    try:
        with stored.opened(f"{folder}/data.tar") as archive:
            stored.assert_restorable(archive, given["withoutLogs"])
            epoch = stored.unpack(archive, Path(folder), ${MINUTE})
        logs = [path.open("rb") for path in Path(folder).glob("log.*") if path.name not in given["files"]]
        added = [(f"{it.zxid:x}", it.kind, it.session & 255) for log in logs for it in stored.transactions(log)]
        answer({"epoch": epoch, "added": added})
    except CommandError as error:
        answer(str(error))`;

const restored = (files: Files, { withoutLogs = false, time = 1 } = {}): unknown =>
  python('zookeeper', PROGRAM, { files, withoutLogs, time });
const closing = (...sessions: number[]) => ({
  epoch: MINUTE,
  added: sessions.map((session, index) => [`3e80000000${index + 1}`, CLOSE_SESSION, session]),
});

describe('a restore of ZooKeeper', () => {
  it.each<[string, Files, readonly number[]]>([
    ['the snapshot', { 'snapshot.5': [1, 2], 'log.5': [5] }, [1, 2]],
    ['a snapshot with gzip', { 'snapshot.5.gz': [1, 2], 'log.5': [5] }, [1, 2]],
    ['a snapshot with Snappy', { 'snapshot.5.snappy': SNAPPY, 'log.5': [5] }, [1, 2, 3]],
    [
      'each snapshot that the server may choose',
      { 'snapshot.2': [1], 'snapshot.5': [2], 'log.5': [5] },
      [1, 2],
    ],
    [
      'the logs, unless they have ended',
      { 'snapshot.5': [1, 2], 'log.6': [[6, CREATE_SESSION, 3]], 'log.7': [[7, CLOSE_SESSION, 1]] },
      [2, 3],
    ],
    ['no file', { 'snapshot.5': [], 'log.6': [6] }, []],
  ])('closes the sessions of %s', (_, files, sessions) => {
    expect(restored(files)).toEqual(closing(...sessions));
  });

  it('closes them after all transactions, also those of a later restore', () => {
    expect(restored({ 'snapshot.5': [1], 'log.7d000000001': [2000 * 2 ** 32 + 1] })).toEqual({
      epoch: 2001,
      added: [['7d100000001', CLOSE_SESSION, 1]],
    });
  });

  it.each<[string, Files]>([
    ['it has no transaction logs', { 'snapshot.5': [] }],
    ['its transaction logs end before snapshot.5', { 'snapshot.0': [], 'snapshot.5': [], 'log.1': [1, 2] }],
    ['its transaction logs have a gap after zxid 0x5', { 'snapshot.5': [], 'log.9': [9] }],
    [
      'its transaction logs have a gap after zxid 0x6',
      { 'snapshot.5': [], 'log.4': [4, 5, 6], 'log.9': [9] },
    ],
  ])('rejects a folder without --without-logs: %s', (reason, files) => {
    expect(restored(files)).toMatch(new RegExp(`^${reason}, .*dataLogDir.*--without-logs$`));
    expect(restored(files, { withoutLogs: true })).toEqual(closing());
  });

  it('accepts its own backup of a member that had no log', () => {
    expect(restored({ 'snapshot.5': [] }, { time: 0 })).toEqual(closing());
  });

  it.each<[string, Files]>([
    ['no complete snapshot', { 'log.1': [1] }],
    ['no complete snapshot', { 'snapshot.5': '5a4b534e' }],
    ['no readable snapshot', { 'snapshot.5.gz': '1f8b08' }],
    ['no readable snapshot', { 'snapshot.5.snappy': SNAPPY.slice(0, 60) }],
  ])('rejects %s, also without logs', (reason, files) => {
    expect(restored(files, { withoutLogs: true })).toContain(reason);
  });
});
