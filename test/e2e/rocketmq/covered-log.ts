import { Injection, Step } from '../checker/fault';
import { TOOLS_IMAGE } from '../checker/network-cut';

/** A broker reports the size of the disk with this folder. */
export const STORE = '/var/lib/rocketmq/store';
/** The folder whose disk usage a broker checks. */
export const LOG = `${STORE}/commitlog`;

/**
 * Makes a broker see a disk of 1,024 KiB with `usedKiB` in use, by mounting one over `folder`.
 * Nothing is written to the real disk, which is shared.
 */
export function coverLog(broker: string, usedKiB: number, folder = LOG): Injection {
  const inFolders = (script: string): Step['command'] => [
    'docker',
    ...['run', '--rm', '--network=none', `--pid=container:${broker}`, '--cap-drop=ALL'],
    ...['SYS_ADMIN', 'SYS_CHROOT', 'SYS_PTRACE'].map((name) => `--cap-add=${name}`),
    ...[TOOLS_IMAGE, 'nsenter', '--target=1', '--mount', 'sh', '-c', script],
  ];
  const fill = `mount -t tmpfs -o size=1m none ${folder} && mkdir -p ${LOG} && head -c ${usedKiB}K /dev/zero >${LOG}/full`;
  return {
    target: broker,
    inject: [{ command: inFolders(fill) }],
    // If the broker has restarted in the meantime, the mount is already gone.
    heal: [{ command: inFolders(`umount ${folder}`), doneAlready: /not mounted|not running/ }],
  };
}
