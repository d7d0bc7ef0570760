import { ANY_PREFIX } from '../../core/model/command-prefix';
import { isSidecar } from '../../core/model/hosts/sidecar';
import { HostStatus } from '../agent/health/host-status';
import { share, table } from './service-lines';

export const COLUMNS = 100;
/** Matches a command at the end of a sentence. It stays on one line, so that people can copy it. */
const COMMAND = new RegExp(
  String.raw`(?:\b[A-Z_]+=\S+ )?(?:${ANY_PREFIX} |/opt/brokers/(?:bin|archives/\w+)/)(?!.*(?:${ANY_PREFIX} |[.,] )).*$`,
);
const CONTAINER_STATE = /^container \S+ (?:is|has) (.*)/;

/** Formats one line for each host. Reasons that do not fit into it follow in full. */
export function hostLines(statuses: readonly HostStatus[]): readonly string[] {
  const hosts = [...new Set(statuses.map(({ host }) => host))].map((name) => {
    const services = statuses.filter(({ host }) => host === name);
    return { name, services, reasons: reasonsOf(services) };
  });
  const lines = table(hosts.map(({ name, services, reasons }) => [name, ...cells(services, reasons)]));
  const cut = hosts.filter((_, index) => (lines[index] ?? '').length > COLUMNS);
  const details = [...new Set(cut.flatMap(({ reasons }) => reasons))].flatMap((reason) => {
    const names = cut.filter(({ reasons }) => reasons.includes(reason)).map(({ name }) => name);
    return wrapText(`${names.join(', ')}: ${reason}`, '    ');
  });
  return [
    ...lines.map((line) => (line.length > COLUMNS ? `${line.slice(0, COLUMNS - 1)}…` : line)),
    ...details,
  ];
}

/** Breaks `text` between words. */
export function wrapText(text: string, indent = ''): readonly string[] {
  return text.split('\n').flatMap((paragraph) => {
    const [command = ''] = COMMAND.exec(paragraph) ?? [];
    const [first, ...words] = [
      ...paragraph.slice(0, paragraph.length - command.length).split(/(?<= )/),
      command,
    ];
    const lines = [indent + first];
    for (const word of words) {
      const last = lines.pop() ?? '';
      const fits = (last + word).trimEnd().length <= COLUMNS || last.trim() === '';
      lines.push(...(fits ? [last + word] : [last, `${indent}  ${word}`]));
    }
    return lines.map((line) => line.trimEnd());
  });
}

/** Lists why services are unhealthy, the servers first. A reason that all of them share appears once. */
function reasonsOf(services: readonly HostStatus[]): readonly string[] {
  const failing = services.filter(({ problem }) => problem !== undefined);
  const problems = [...new Set(failing.map(({ problem = '' }) => problem))];
  if (failing.length === services.length && problems.length === 1) return problems;
  const ends = new Set(services.map(({ problem = '' }) => CONTAINER_STATE.exec(problem)?.[1]));
  const [end] = ends;
  if (ends.size === 1 && end !== undefined) return [`all containers: ${end}`];
  const servers = services.filter(({ service }) => !isSidecar(service));
  return [...servers, ...services.filter((each) => !servers.includes(each))]
    .filter((each) => failing.includes(each))
    .map(
      (each) =>
        (servers.length === 1 && each === servers[0] ? '' : `${each.service}: `) + (each.problem ?? ''),
    );
}

function cells(services: readonly HostStatus[], reasons: readonly string[]): readonly string[] {
  const servers = services.filter(({ service }) => !isSidecar(service));
  const failing = services.filter(({ problem }) => problem !== undefined);
  if (failing.length > 0 && failing.every(({ isUnknown }) => isUnknown))
    return [`unknown: ${reasons.join('; ')}`];
  if (servers.some(({ problem }) => problem !== undefined)) return [`unhealthy: ${reasons.join('; ')}`];
  if (reasons.length > 0) return [`healthy, but a sidecar is failing: ${reasons.join('; ')}`];
  const notes = [
    ...(servers.some(({ mayStop }) => mayStop === false) ? ['must not stop'] : []),
    ...(services.some(({ differing }) => differing.length > 0) ? ['files differ'] : []),
    ...new Set(services.flatMap(({ unfinished }) => (unfinished ? `${unfinished} not finished` : []))),
  ];
  return [['healthy', ...notes].join(', '), resources(servers), roles(servers)];
}

/** Adds up the memory of the servers, and takes the fullest disk. */
function resources(servers: readonly HostStatus[]): string {
  const memories = servers.flatMap(({ memory }) => memory ?? []);
  const sum = (values: readonly number[]): number => values.reduce((one, other) => one + other, 0);
  const limits = memories.flatMap(({ limitMiB }) => limitMiB ?? []);
  const memory = {
    usedMiB: sum(memories.map(({ usedMiB }) => usedMiB)),
    ...(limits.length === memories.length ? { limitMiB: sum(limits) } : {}),
  };
  const disks = servers.flatMap(({ disk }) => (disk?.limitMiB ? [(100 * disk.usedMiB) / disk.limitMiB] : []));
  return [
    ...(memories.length === 0 ? [] : [`memory ${share(memory)}`]),
    ...(disks.length === 0 ? [] : [`disk ${Math.round(Math.max(...disks))}%`]),
  ].join(', ');
}

/** A description begins with the software and its release, which `--verbose` shows. */
function roles(servers: readonly HostStatus[]): string {
  const own = servers.map(({ description = '' }) =>
    description
      .split(/[,;] /)
      .slice(1)
      .filter((part) => !/ (?:free|used)\b/.test(part))
      .slice(0, servers.length === 1 ? 3 : 2)
      .join(', '),
  );
  return own.filter((role) => role !== '').join('; ');
}
