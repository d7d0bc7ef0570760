/** Watches the disks with the system's logs and Docker's files. No container starts once they are full. */
import { Usage } from './service-status';

const WARNING_PERCENT = 90;

/** Returns the fullest disk among the lines `system-disk USED_KIB SIZE_KIB` of `output`. */
export function parseSystemDisk(output: string): Usage | undefined {
  const toMiB = (kib = ''): number => Math.round(Number(kib) / 1024);
  const lines = [...output.matchAll(/^system-disk (\d+) (\d+)$/gm)];
  return findFullest(lines.map(([, used, size]) => ({ usedMiB: toMiB(used), limitMiB: toMiB(size) })));
}

export function findFullest(disks: readonly (Usage | undefined)[]): Usage | undefined {
  return disks.toSorted((one, other) => calculatePercent(other) - calculatePercent(one))[0];
}

/** Warns once about each host whose system disk is nearly full. */
export function warnOfSystemDisks(
  services: readonly { readonly host: string; readonly systemDisk?: Usage }[],
): readonly string[] {
  return [...new Set(services.map(({ host }) => host))].flatMap((name) => {
    const disks = services.filter(({ host }) => host === name).map(({ systemDisk }) => systemDisk);
    const percent = Math.floor(calculatePercent(findFullest(disks)));
    return percent < WARNING_PERCENT
      ? []
      : `${name}: the system disk is ${percent}% full, and no service can start on a full one. ` +
          'On its machine, delete old logs in /var/log and unused Docker images, or enlarge the disk.';
  });
}

function calculatePercent(disk: Usage | undefined): number {
  return disk?.limitMiB ? (100 * disk.usedMiB) / disk.limitMiB : 0;
}
