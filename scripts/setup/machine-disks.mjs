// Disks of simulated machines: a loop device of the engine's kernel each, on a file in a volume.
import { must } from './command.mjs';
import { MACHINE_IMAGE } from './simulator-images.mjs';

/** Label of a volume that holds such a disk. */
export const DISK_LABEL = 'cdktf-brokers.disk';

const FILE = '/disk/data.img';
const SNAPSHOT = '/disk/snapshot.img';
const DEVICE = `"$(losetup --associated ${FILE} --noheadings --output=NAME)"`;
const STAT = "stat --format='%Hr %Lr %n'";

/**
 * Makes a blank disk of `sizeMiB` in a volume. Resolves to its loop device: `{ device: 'loop3', major: 7, minor: 3 }`.
 */
export async function createDisk(volume, sizeMiB) {
  return deviceIn(
    await inVolume(volume, `truncate --size=${sizeMiB}M ${FILE}; ${STAT} "$(losetup --find --show ${FILE})"`),
  );
}

function deviceIn(said) {
  const [major, minor, path] = said.split(' ');
  return { device: path.replace('/dev/', ''), major: Number(major), minor: Number(minor) };
}

/** The loop device of a disk that was made before; another one when the machine of the engine was booted since. */
export async function findDisk(volume) {
  return deviceIn(
    await inVolume(
      volume,
      `name=$(losetup --associated ${FILE} --noheadings --output=NAME)
       [ -n "$name" ] || name=$(losetup --find --show ${FILE})
       ${STAT} "$name"`,
    ),
  );
}

/** Makes the disk in a volume larger, while it is in use. */
export async function growDisk(volume, sizeMiB) {
  await inVolume(volume, `truncate --size=${sizeMiB}M ${FILE}; losetup --set-capacity ${DEVICE}`);
}

/** Gives the loop device of the disk in a volume back; its machine must be gone. */
export async function releaseDisk(volume) {
  await inVolume(
    volume,
    `[ ! -e ${FILE} ] || losetup --associated ${FILE} --noheadings --output=NAME | xargs --no-run-if-empty losetup --detach`,
  );
}

/** Puts an empty ext4 on the disk in a volume. Drops `lost+found`, so that the engine finds it empty. */
export async function formatDisk(volume) {
  await inVolume(
    volume,
    `mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 ${FILE}; debugfs -w -R 'rmdir lost+found' ${FILE}`,
  );
}

/** Keeps what has reached the disk in a volume. What the kernel has only in memory is not in it. */
export async function snapshotDisk(volume) {
  await inVolume(
    volume,
    `writes() { awk '{ print $5, $9 }' "/sys/block/$(basename ${DEVICE})/stat"; }
     for try in 1 2 3 4 5; do
       before=$(writes); cp --sparse=always ${FILE} ${SNAPSHOT}; [ "$before" != "$(writes)" ] || exit 0
     done; echo 'the disk is written to all the time' >&2; exit 1`,
  );
}

/** Puts the disk in a volume back to its snapshot. Nothing may have it mounted. */
export async function revertDisk(volume) {
  await inVolume(volume, `cp --sparse=always ${SNAPSHOT} ${FILE}; blockdev --flushbufs ${DEVICE}`);
}

// In a container, since who runs this need not be root and the engine need not share their files.
function inVolume(volume, script) {
  return must(
    'docker',
    [
      'run',
      '--rm',
      '--network=none',
      '--cap-add=SYS_ADMIN',
      '--security-opt=apparmor=unconfined',
      '--device-cgroup-rule=b 7:* rwm',
      '--device-cgroup-rule=c 10:237 rwm',
      '--volume=/dev:/dev',
      `--volume=${volume}:/disk`,
      '--entrypoint=sh',
      MACHINE_IMAGE,
      '-euc',
      script,
    ],
    'Disks of machines need loop devices: load the kernel module loop on the machine of the Docker engine',
  );
}
