import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTestFolder } from '../../written-stack';

const SCRIPT = readFileSync(join(__dirname, '../../../lib/machine/boot/host-data-disk.sh'), 'utf8');
const STUBS = `
blkid() {
  case $* in
    *' LABEL '*) echo "$LABEL" ;;
    *' -L '*) echo "$COPY" ;;
    *) return "$PROBE" ;;
  esac
}
mountpoint() { false; }
mount() { echo "mount \${5##*/}"; }
format() { echo "format \${4##*/}"; }
flock() { :; }
systemctl() { :; }
`;
/** `blkid` exits with 2 if it finds no signature. */
const BLANK = { LABEL: '', COPY: '', PROBE: '2', CONTENT: '' };

it.each([
  ['is blank', {}, 0, 'format own\nmount own\n'],
  ['has the label', { LABEL: 'brokers-data', PROBE: '0' }, 0, 'mount own\n'],
  ['is blank beside a labelled copy', { COPY: 'copy' }, 0, 'mount copy\n'],
  ['has another file system', { LABEL: 'other', PROBE: '0' }, 1, ''],
  ['has data without a signature', { CONTENT: 'messages' }, 1, ''],
  ['cannot be probed', { PROBE: '4' }, 1, ''],
])('only a blank data disk is formatted: one that %s', (_, facts, status, stdout) => {
  const cwd = createTestFolder();
  const env = { PATH: process.env['PATH'], ...BLANK, ...facts };
  for (const folder of ['dev/disk/by-id', 'opt/brokers/host', 'run'])
    mkdirSync(join(cwd, folder), { recursive: true });
  writeFileSync(join(cwd, 'opt/brokers/host/settings'), 'DISK_SERIAL=own DISK_TIMEOUT_SECONDS=0');
  writeFileSync(join(cwd, 'dev/disk/by-id/own'), env.CONTENT.padStart(1024 * 1024, '\0'));
  // A regular file stands in for the block device.
  const script = SCRIPT.replace(/\/(?:dev\/disk|opt|run|var)\//g, '.$&')
    .replaceAll(' -b ', ' -f ')
    .replaceAll('mkfs.ext4', 'format');
  expect(spawnSync('sh', ['-c', STUBS + script], { cwd, env, encoding: 'utf8' })).toMatchObject({
    status,
    stdout,
  });
});
