import { alignColumns } from '../../core/model/text/columns';
import { formatBytes } from '../../core/model/text/sizes';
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
  return [usedMiB, limitMiB ?? []]
    .flat()
    .map((mib) => formatBytes(mib * 1024 ** 2))
    .join(' of ');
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
  const local = new Date(time).toTemporalInstant().toZonedDateTimeISO(Temporal.Now.timeZoneId());
  return local.toString().slice(0, 16).replace('T', ' ');
}

/** Aligns and indents the lines of a status. */
export function table(rows: readonly (readonly string[])[]): readonly string[] {
  return alignColumns(rows, { maxCharacters: MAX_COLUMN_CHARACTERS }).map((line) => `  ${line}`.trimEnd());
}
