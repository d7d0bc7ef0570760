import { HostStatus } from '../agent/health/host-status';
import { Usage } from '../agent/health/service-status';

/** A longer text, such as a reason, widens no column. */
const MAX_COLUMN_CHARACTERS = 48;

/** Formats one line for each service: its health, start time, its software, resources and files. */
export function serviceLines(services: readonly HostStatus[]): readonly string[] {
  return table(services.map(cells));
}

/** Formats the use of memory and disk, and whether the service may stop. */
function formatResourceUse({ memory, disk, systemDisk, mayStop, neededFor }: HostStatus): string {
  const isSameDisk = disk !== undefined && systemDisk !== undefined && share(disk) === share(systemDisk);
  const parts = [
    ...(memory === undefined ? [] : [`memory ${share(memory)}`]),
    ...(disk === undefined ? [] : [`disk ${share(disk)}`]),
    ...(systemDisk === undefined || isSameDisk ? [] : [`system disk ${share(systemDisk)}`]),
    ...(mayStop === undefined ? [] : [mayStop ? 'may stop' : `must not stop: ${neededFor ?? ''}`]),
  ];
  return parts.join(', ');
}

/** Formats the used part, and the limit if there is one. */
export function share({ usedMiB, limitMiB }: Usage): string {
  const [unit, size] = (limitMiB ?? usedMiB) < 10_240 ? ['MiB', 1] : ['GiB', 1024];
  const numbers = [usedMiB, limitMiB ?? []].flat().map((mib) => Math.round(mib / size));
  return `${numbers.join(' of ')} ${unit}`;
}

function cells(status: HostStatus, _: number, all: readonly HostStatus[]): readonly string[] {
  const { host, service, problem, since, description = '', configuration, differing } = status;
  const several = all.filter((other) => other.host === host).length > 1;
  const started = since === undefined ? '' : ` since ${minutes(since)}`;
  const pending = status.unfinished === undefined ? '' : `, ${status.unfinished} not finished`;
  const files = configuration === undefined ? '' : `files ${configuration}`;
  return [
    several ? `${host}, ${service}` : host,
    problem === undefined
      ? `healthy${started}${pending}`
      : `${status.isUnknown ? 'unknown' : 'unhealthy'}: ${problem}`,
    description,
    formatResourceUse(status),
    differing.length === 0 ? files : `${files}, differing from the code: ${differing.join(', ')}`,
  ];
}

/** Formats a time in this machine's zone, to the minute. */
function minutes(time: string): string {
  const date = new Date(time);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 16).replace('T', ' ');
}

/**
 * Aligns the columns. A long reason shifts only its own line, and the last cell of a row widens no column.
 */
export function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = [0, 1, 2, 3].map((column) =>
    Math.max(
      ...rows
        .map((row) => row.slice(0, -1)[column]?.length ?? 0)
        .filter((width) => width <= MAX_COLUMN_CHARACTERS),
      0,
    ),
  );
  return rows.map((row) =>
    `  ${row.flatMap((cell, column) => cell.padEnd(widths[column] ?? 0) || []).join('  ')}`.trimEnd(),
  );
}
