import { GroupSpec } from '../core/model/hosts/host';
import { commandsOf, SCRIPTS_DIRECTORY, ScriptSpec, ServiceSpec } from '../core/model/hosts/service';

/** Drops the scripts that only a roll-out runs. User data is limited, and the roll-out brings them. */
export function forFirstBoot(group: GroupSpec): GroupSpec {
  return dropRollOutScripts(group, () => []);
}

/** Drops the scripts that nobody runs without a roll-out. People still run `ready` and `leaveCommand`. */
export function withoutUnused(group: GroupSpec): GroupSpec {
  const { leaveCommand = [] } = group;
  const kept = dropRollOutScripts(group, ({ operations }) => [...operations.ready, ...leaveCommand]);
  return withServices(kept, (service) => ({
    ...service,
    scripts: service.scripts.filter(({ needsRollOut }) => needsRollOut !== true),
  }));
}

/**
 * Drops the scripts of a roll-out's commands, unless the container or the arguments in `kept` need them too.
 */
function dropRollOutScripts(group: GroupSpec, kept: (service: ServiceSpec) => readonly string[]): GroupSpec {
  const { joinedCommand, leaveCommand, settleCommand, checkCommand, driftCommand, repairCommand } = group;
  const commands = [joinedCommand, leaveCommand, settleCommand, checkCommand, driftCommand, repairCommand];
  const ofGroup = [...commands, group.degradedCommand, group.prepareLeaveCommand].flatMap(
    (command) => command ?? [],
  );
  const dropUnneededScripts = (service: ServiceSpec): ServiceSpec => {
    const { command, healthCheck, operations, scripts } = service;
    const needed = findReachableScripts(scripts, [...command, ...healthCheck.command, ...kept(service)]);
    const ofRollOut = findReachableScripts(scripts, [...commandsOf(operations).flat(), ...ofGroup]);
    const left = scripts.filter(
      (script) => script.isOptional !== true && (needed.has(script) || !ofRollOut.has(script)),
    );
    return { ...service, scripts: withoutUnusedModules(left) };
  };
  return withServices(group, dropUnneededScripts);
}

function withServices(group: GroupSpec, changed: (service: ServiceSpec) => ServiceSpec): GroupSpec {
  return { ...group, hosts: group.hosts.map((host) => ({ ...host, services: host.services.map(changed) })) };
}

/** Drops the Python modules that no program of `scripts` names, directly or through another module. */
function withoutUnusedModules(scripts: readonly ScriptSpec[]): readonly ScriptSpec[] {
  const programs = scripts.filter(({ name }) => !name.endsWith('.py'));
  const used = withDependencies(programs, scripts, modulesIn);
  return scripts.filter((script) => used.has(script));
}

/** Finds the scripts that `args` name, and all scripts that they run or read in turn. */
function findReachableScripts(
  scripts: readonly ScriptSpec[],
  args: readonly string[],
): ReadonlySet<ScriptSpec> {
  const named = scripts.filter(({ name }) => args.includes(`${SCRIPTS_DIRECTORY}/${name}`));
  return withDependencies(named, scripts, pathSegmentsIn);
}

/** Adds to `first` each of `scripts` that they name, directly or through another script. */
function withDependencies(
  first: readonly ScriptSpec[],
  scripts: readonly ScriptSpec[],
  namesIn: (text: string) => readonly string[],
): ReadonlySet<ScriptSpec> {
  const found = new Set(first);
  // The loop also visits the scripts that it adds.
  for (const { text } of found) {
    const names = new Set(namesIn(text));
    for (const script of scripts) if (names.has(script.name)) found.add(script);
  }
  return found;
}

/** Lists the path segments in `text` that follow a slash. */
function pathSegmentsIn(text: string): readonly string[] {
  return text.match(/(?<=\/)[\w-]+/g) ?? [];
}

/** Lists the file name that each word in `text` would have as a Python module. */
function modulesIn(text: string): readonly string[] {
  return [...new Set(text.match(/\w+/g))].map((word) => `${word}.py`);
}
