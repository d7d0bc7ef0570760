// Disks of simulated machines. Each is a loop device in the Docker host's kernel, backed by a file in a
// volume.
import { must } from './command.mjs';
import { MACHINE_IMAGE } from './simulator-images.mjs';

/** Label of a volume that holds such a disk. */
export const DISK_LABEL = 'cdktf-brokers.disk';

const FILE = '/disk/data.img';
const SNAPSHOT = '/disk/snapshot.img';
const DEVICE = `"$(losetup --associated ${FILE} --noheadings --output=NAME)"`;
const STAT = "stat --format='%Hr %Lr %n'";

/**
 * Creates a blank disk of `sizeMiB` in a volume. Resolves to its loop device, e.g.
 * `{ device: 'loop3', major: 7, minor: 3 }`.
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

/**
 * Resolves to the loop device of an existing disk. Attaches a new one if the Docker host has rebooted since.
 */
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

/** Grows the disk in a volume while it is in use. */
export async function growDisk(volume, sizeMiB) {
  await inVolume(volume, `truncate --size=${sizeMiB}M ${FILE}; losetup --set-capacity ${DEVICE}`);
}

/** Detaches the loop device of the disk in a volume. Its machine must have been removed. */
export async function releaseDisk(volume) {
  await inVolume(
    volume,
    `[ ! -e ${FILE} ] || losetup --associated ${FILE} --noheadings --output=NAME | xargs --no-run-if-empty losetup --detach`,
  );
}

/** Formats the disk in a volume as ext4. Removes `lost+found`, so that the engine treats it as empty. */
export async function formatDisk(volume) {
  await inVolume(
    volume,
    `mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 ${FILE}; debugfs -w -R 'rmdir lost+found' ${FILE}`,
  );
}

/** Writes the page cache of the disk in a volume to it. A second mount shares the cache of the first. */
export async function flushDisk(volume) {
  await inVolume(volume, `mkdir -p /mnt && mount ${DEVICE} /mnt && sync --file-system /mnt`);
}

/** Takes a snapshot of the disk in a volume. Data that is only in the kernel's page cache is not included. */
export async function snapshotDisk(volume) {
  await inVolume(
    volume,
    `writes() { awk '{ print $5, $9 }' "/sys/block/$(basename ${DEVICE})/stat"; }
     for try in 1 2 3 4 5; do
       before=$(writes); cp --sparse=always ${FILE} ${SNAPSHOT}; [ "$before" != "$(writes)" ] || exit 0
     done; echo 'the disk is written to all the time' >&2; exit 1`,
  );
}

/** Reverts the disk in a volume to its snapshot. The disk must not be mounted. */
export async function revertDisk(volume) {
  await inVolume(volume, `cp --sparse=always ${SNAPSHOT} ${FILE}; blockdev --flushbufs ${DEVICE}`);
}

// Runs the script in a container, since the caller may not be root or share a file system with the engine.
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
