// Generates lib/kafka/config/known-properties.ts from the JARs of each supported Kafka series.
// Takes the names from Kafka's definitions, and the roles from the classes that read each name. Needs a JDK.
//   node scripts/kafka-properties.mjs 4.3=FOLDER 4.4=FOLDER
// FOLDER is a copy of /opt/kafka/lib in the image of that series. List the newest series last.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from './setup/paths.mjs';

const PRINT_NAMES = `class Names { public static void main(String[] words) {
  System.out.println(String.join(" ", org.apache.kafka.server.config.AbstractKafkaConfig.CONFIG_DEF.names()));
  System.out.println(String.join(" ", org.apache.kafka.storage.internals.log.LogConfig.configNames()));
  var defaults = org.apache.kafka.server.config.ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS;
  for (var synonyms : defaults.values())
    for (var synonym : synonyms) System.out.print(synonym.name() + " ");
} }`;
const SERVER_ARCHIVE = /^kafka(?:_|-(?!clients|tools))/;
const MAIN = { broker: 'kafka/server/BrokerServer', controller: 'kafka/server/ControllerServer' };
const SHARED = 'kafka/server/KafkaRaftServer';
const BASE_CONFIG = 'org/apache/kafka/server/config/AbstractKafkaConfig';
/** The topic defaults that a controller needs for leader elections. Only brokers apply the others. */
const OF_ELECTIONS = ['min.insync.replicas', 'unclean.leader.election.enable'];
/** Matches "holders": classes that define, validate or pass on all properties, regardless of the role. */
const HOLDER = /Configs?(?:\$.*)?$|\/Dynamic\w+|Synonyms$/;

const output = (command, words) =>
  execFileSync(command, words, { encoding: 'utf8', maxBuffer: 2 ** 29, stdio: ['ignore', 'pipe', 'ignore'] });

function namesIn(folder) {
  const scratch = mkdtempSync(join(tmpdir(), 'kafka-names-'));
  writeFileSync(join(scratch, 'Names.java'), PRINT_NAMES);
  const lines = output('java', ['-cp', join(folder, '*'), join(scratch, 'Names.java')]).split('\n');
  rmSync(scratch, { recursive: true });
  return {
    server: lines[0].split(' '),
    topic: lines[1].split(' '),
    topicDefaults: lines[2].trim().split(' '),
  };
}

/** Returns the disassembled classes of a JAR, as lines. */
function codeOf(archive) {
  const files = output('jar', ['tf', archive]).split('\n');
  const classes = files.filter((file) => file.endsWith('.class')).map((file) => file.slice(0, -6));
  return output('javap', ['-p', '-c', '-cp', archive, ...classes]).split('\n');
}

/**
 * Records what each piece of code uses: strings, classes that it instantiates or calls statically, and
 * members of holders (see `HOLDER`). A piece is a whole class, or one member of a holder. A holder's field
 * counts as using whatever the instructions before its assignment use.
 */
function noteUses(uses, lines) {
  const add = (piece, used) => {
    for (const each of used) uses.set(piece, (uses.get(piece) ?? new Set()).add(each));
  };
  let [owner, member, pending] = ['', '', []];
  for (const line of lines) {
    owner = /^(?:\w+ )*(?:class|interface) ([\w.$]+)/.exec(line)?.[1].replaceAll('.', '/') ?? owner;
    const declared = /^ {2}\S.*?([\w$.]+\(|\{\})/.exec(line)?.[1];
    if (declared !== undefined) [member, pending] = [declared.slice(0, -1), []];
    const [, instruction, kind, target] = /^ +\d+: (\w+).*?\/\/ (\w+) (.*)$/.exec(line) ?? [];
    if (instruction === undefined) continue;
    const used = usedBy(owner, instruction, kind, target);
    if (!HOLDER.test(owner)) add(owner, used);
    else if (instruction === 'putfield') add(used[0], pending.splice(0));
    else {
      pending.push(...used);
      add(`${owner}#${member}`, used);
    }
  }
}

function usedBy(owner, instruction, kind, target) {
  if (kind === 'String') return [target];
  if (kind === 'class') return instruction === 'new' ? [target] : [];
  const [, type = owner, member] = /^(?:([\w/$]+)\.)?([\w$]+):/.exec(target) ?? [];
  if (member === undefined) return [];
  if (!HOLDER.test(type)) return instruction.endsWith('static') ? [type] : [];
  if (/validate/i.test(member) || type.includes('/Dynamic')) return [];
  return [`${type}#${member}`, ...(type.endsWith('/KafkaConfig') ? [`${BASE_CONFIG}#${member}`] : [])];
}

/** Collects everything that is reachable from the main class of `role`. */
function reachedBy(uses, role) {
  const reached = new Set([MAIN[role], SHARED]);
  const mains = Object.values(MAIN);
  for (const piece of reached)
    for (const used of uses.get(piece) ?? []) if (!mains.includes(used)) reached.add(used);
  return reached;
}

/**
 * Groups the properties by the roles that read them. Those that only the client library reads count for both.
 */
function rolesIn({ folder, server: names, topicDefaults }) {
  const uses = new Map();
  for (const archive of readdirSync(folder).filter((name) => SERVER_ARCHIVE.test(name)))
    noteUses(uses, codeOf(join(folder, archive)));
  const [broker, controller] = [reachedBy(uses, 'broker'), reachedBy(uses, 'controller')];
  // Kafka computes these names, so no class has them as a string constant.
  for (const name of topicDefaults) {
    broker.add(name);
    if (OF_ELECTIONS.includes(name)) controller.add(name);
    else controller.delete(name);
  }
  return {
    brokers: names.filter((name) => broker.has(name) && !controller.has(name)),
    controllers: names.filter((name) => controller.has(name) && !broker.has(name)),
    both: names.filter((name) => controller.has(name) === broker.has(name)),
  };
}

function listed(names) {
  const lines = `${names.toSorted().join(' ')} `.match(/\S.{0,108} /g) ?? [];
  return `words(\`\n${lines.map((line) => `${line.trimEnd()}\n`).join('')}\`)`;
}

const series = process.argv.slice(2).map((word) => {
  const [line, folder] = word.split('=');
  return { line, folder, ...namesIn(folder) };
});
const newest = series.at(-1);
const roles = rolesIn(newest);
const lacking = series.slice(0, -1).map(({ line, server, topic }) => {
  const known = new Set([...server, ...topic]);
  return `  '${line}': ${listed([...newest.server, ...newest.topic].filter((name) => !known.has(name)))},`;
});
writeFileSync(
  join(ROOT, 'lib/kafka/config/known-properties.ts'),
  `// Written by scripts/kafka-properties.mjs from the archives of Kafka ${newest.line}. Do not edit.

const words = (text: string): readonly string[] => text.trim().split(/\\s+/);

/** Lists the properties that only brokers read. */
export const BROKER_PROPERTIES = ${listed(roles.brokers)};

/** Lists the properties that only controllers read. */
export const CONTROLLER_PROPERTIES = ${listed(roles.controllers)};

/** Lists the properties that each server reads for itself. */
export const SHARED_PROPERTIES = ${listed(roles.both)};

/** Lists the configs of a topic. */
export const TOPIC_CONFIG_NAMES = ${listed(newest.topic)};

/** Lists the names that are missing from an earlier series. */
export const LACKING: Readonly<Record<string, readonly string[]>> = {
${lacking.join('\n')}
};
`,
);
