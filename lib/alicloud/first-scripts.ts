import { GroupSpec } from '../core/model/host';
import { commandsOf, SCRIPTS_DIRECTORY, ScriptSpec, ServiceSpec } from '../core/model/service';

/** Drops the scripts that only a roll-out runs. User data is limited, and the roll-out brings them. */
export function forFirstBoot(group: GroupSpec): GroupSpec {
  return withScripts(group, ({ command, healthCheck, operations, scripts }) => {
    const first = reached(scripts, [...command, ...healthCheck.command]);
    const later = reached(scripts, [...commandsOf(operations).flat(), ...groupCommands(group)]);
    return scripts.filter((script) => first.has(script) || !later.has(script));
  });
}

/** Drops the scripts that nobody runs without a roll-out. People still run `ready` and `leaveCommand`. */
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

/** Finds the scripts that `words` name, and all scripts that they run or read in turn. */
function reached(scripts: readonly ScriptSpec[], words: readonly string[]): ReadonlySet<ScriptSpec> {
  const found = new Set(scripts.filter(({ name }) => words.includes(`${SCRIPTS_DIRECTORY}/${name}`)));
  // The loop also visits the scripts that it adds.
  for (const { text } of found) {
    const names = namesIn(text);
    for (const script of scripts) if (names.has(script.name)) found.add(script);
  }
  return found;
}

/** Lists the path segments in `text` that follow a slash. */
function namesIn(text: string): ReadonlySet<string> {
  return new Set(text.match(/(?<=\/)[\w-]+/g));
}
