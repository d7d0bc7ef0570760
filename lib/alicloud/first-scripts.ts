import { GroupSpec } from '../core/model/host';
import { commandsOf, SCRIPTS_DIRECTORY, ScriptSpec, ServiceSpec } from '../core/model/service';

/** `group` with the scripts that its containers start with alone: user data has a limit, and a roll-out brings the others. */
export function forFirstBoot(group: GroupSpec): GroupSpec {
  return withScripts(group, ({ command, healthCheck, operations, scripts }) => {
    const first = reached(scripts, [...command, ...healthCheck.command]);
    const later = reached(scripts, [...commandsOf(operations).flat(), ...groupCommands(group)]);
    return scripts.filter((script) => first.has(script) || !later.has(script));
  });
}

/** `group` without the scripts that nobody runs where there is no roll-out. People run `ready` and `leaveCommand`. */
export function withoutUnused(group: GroupSpec): GroupSpec {
  const { leaveCommand = [] } = group;
  return withScripts(group, ({ command, healthCheck, operations, scripts }) => {
    const used = reached(scripts, [...command, ...healthCheck.command, ...operations.ready, ...leaveCommand]);
    const unused = reached(scripts, [...commandsOf(operations).flat(), ...groupCommands(group)]);
    return scripts.filter((script) => used.has(script) || !unused.has(script));
  });
}

function groupCommands({
  joinedCommand = [],
  leaveCommand = [],
  settleCommand = [],
}: GroupSpec): readonly string[] {
  return [...joinedCommand, ...leaveCommand, ...settleCommand];
}

function withScripts(group: GroupSpec, choose: (service: ServiceSpec) => readonly ScriptSpec[]): GroupSpec {
  const hosts = group.hosts.map((host) => ({
    ...host,
    services: host.services.map((service) => ({ ...service, scripts: choose(service) })),
  }));
  return { ...group, hosts };
}

/** Those of `scripts` that are among the words of a command, and those that these run or read in turn. */
function reached(scripts: readonly ScriptSpec[], words: readonly string[]): ReadonlySet<ScriptSpec> {
  const found = new Set(scripts.filter(({ name }) => words.includes(`${SCRIPTS_DIRECTORY}/${name}`)));
  // What is added on the way is looked at as well.
  for (const { text } of found) {
    const names = namesIn(text);
    for (const script of scripts) if (names.has(script.name)) found.add(script);
  }
  return found;
}

/** Parts of the paths in `text`, the first of a relative one left out. */
function namesIn(text: string): ReadonlySet<string> {
  return new Set(text.match(/(?<=\/)[\w-]+/g));
}
