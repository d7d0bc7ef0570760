import { isSidecar } from '../../core/model/sidecar';
import { BackupStatus, GroupStatus } from '../agent/drift';
import { HostStatus } from '../agent/host-status';
import { Usage } from '../agent/service-status';
import { recoveryAdvice } from './recovery-advice';

/** A longer text, such as a reason, widens no column. */
const MOST_WIDTH = 48;
/** Exit code for a stack that serves, but not as declared. */
const DIFFERS = 3;
const BACKUP_PROBLEMS = {
  now: 'A backup is missing',
  repair: 'Backups are damaged',
  list: 'A backup has a wrong date',
};

/** Formats one line a service below its group: whether it serves, since when, its software and its files. */
export function statusText(groups: readonly GroupStatus[]): string {
  return groups
    .flatMap(({ name, hosts, drift = [], uncompared, backup }) => [
      headline(name, hosts),
      ...table(hosts.map(cells)),
      ...drift.map((line) => `  differs: ${line}`),
      ...(uncompared === undefined ? [] : [`  cannot be compared with its declarations: ${uncompared}`]),
      ...(backup === undefined ? [] : [backupLine(backup)]),
    ])
    .join('\n');
}

/** Returns the exit code of `status`, and the commands that help. The most urgent one comes last. */
export function verdictOf(
  groups: readonly GroupStatus[],
  stack: string,
): { readonly code: number; readonly advice: readonly string[] } {
  const hosts = groups.flatMap((group) => group.hosts);
  const advice = hosts.some(({ differing }) => differing.length > 0)
    ? [`Hosts have other files than the code: npx cdktf deploy ${stack}`]
    : groups.some(({ drift }) => drift !== undefined)
      ? [`Servers differ from their declarations: npx cdktf-brokers repair ${stack}`]
      : [];
  const actions = groups.flatMap(({ backup }) =>
    backup?.problem === undefined ? [] : (backup.action ?? 'now'),
  );
  for (const action of new Set(actions))
    advice.push(`${BACKUP_PROBLEMS[action]}: npx cdktf-brokers backup ${action} ${stack}`);
  advice.push(...recoveryAdvice(groups, stack));
  const fails =
    hosts.some(({ problem }) => problem !== undefined) ||
    groups.some(({ uncompared }) => uncompared !== undefined);
  return { code: fails ? 1 : advice.length > 0 ? DIFFERS : 0, advice };
}

function headline(name: string, services: readonly HostStatus[]): string {
  const count = (some: readonly HostStatus[]): number => new Set(some.map(({ host }) => host)).size;
  const failing = services.filter(({ problem }) => problem !== undefined);
  const servers = failing.filter(({ service }) => !isSidecar(service));
  const sidecars = failing.filter(({ host }) => !servers.some((server) => server.host === host)).length;
  const needed = count(services.filter(({ mayStop }) => mayStop === false));
  return [
    `${name}: ${count(services) - count(servers)} of ${count(services)} serve`,
    ...(needed === 0 ? [] : [`${needed} must not stop`]),
    ...(sidecars === 0 ? [] : [sidecars === 1 ? '1 sidecar fails' : `${sidecars} sidecars fail`]),
  ].join(', ');
}

function backupLine({ newest, problem }: BackupStatus): string {
  const last = newest === undefined ? 'none yet' : `the newest is of ${newest.slice(0, 19)}Z`;
  return `  backups: ${last}${problem === undefined ? '' : `; FAILING: ${problem}`}`;
}

/** Words the use of memory and disk, and whether the service may stop. */
function vitals({ memory, disk, mayStop, neededFor }: HostStatus): string {
  const words = [
    ...(memory === undefined ? [] : [`memory ${share(memory)}`]),
    ...(disk === undefined ? [] : [`disk ${share(disk)}`]),
    ...(mayStop === undefined ? [] : [mayStop ? 'may stop' : `must not stop: ${neededFor ?? ''}`]),
  ];
  return words.join(', ');
}

function share({ usedMiB, limitMiB }: Usage): string {
  const [unit, size] = (limitMiB ?? usedMiB) < 10_240 ? ['MiB', 1] : ['GiB', 1024];
  const numbers = [usedMiB, limitMiB ?? []].flat().map((mib) => Math.round(mib / size));
  return `${numbers.join(' of ')} ${unit}`;
}

function cells(status: HostStatus, _: number, all: readonly HostStatus[]): readonly string[] {
  const { host, service, problem, since, description = '', configuration, differing } = status;
  const several = all.filter((other) => other.host === host).length > 1;
  const started = since === undefined ? '' : ` since ${minutes(since)}`;
  const files = configuration === undefined ? '' : `files ${configuration}`;
  return [
    several ? `${host}, ${service}` : host,
    problem === undefined ? `serves${started}` : `does not serve: ${problem}`,
    description,
    vitals(status),
    differing.length === 0 ? files : `${files}, not as declared: ${differing.join(', ')}`,
  ];
}

/** Formats a time in this machine's zone, to the minute. */
function minutes(time: string): string {
  const date = new Date(time);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 16).replace('T', ' ');
}

/** Aligns the columns. A long reason shifts only its own line. */
function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = [0, 1, 2, 3].map((column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0).filter((width) => width <= MOST_WIDTH), 0),
  );
  return rows.map((row) =>
    `  ${row.flatMap((cell, column) => cell.padEnd(widths[column] ?? 0) || []).join('  ')}`.trimEnd(),
  );
}
