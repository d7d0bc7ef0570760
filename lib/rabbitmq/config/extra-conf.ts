import { posix } from 'node:path';
import { assertExtraLines } from '../../core/config/extra-lines';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { Problems } from '../../core/model/options/problem-collector';
import { isUnresolved } from '../../core/model/options/unresolved';
import { isSameValue } from './same-value';

/** One setting of `rabbitmq.conf`. */
export interface RabbitMqSetting {
  readonly key: string;
  readonly value: string;
}

/** The option that a line comes from: `extraLines` or `settings`. */
type LineKind = 'extra line' | 'setting';

/** Keys that set the same thing, and the option to use instead. */
interface Family {
  readonly keys: RegExp;
  readonly way: string;
}

const FAMILIES: readonly Family[] = [
  {
    keys: /^(?:load_definitions|management\.load_definitions|definitions\..*)$/,
    way: 'delete this line, and import the file with addDefinitions (definitions in YAML)',
  },
  {
    keys: /^cluster_formation\.(?:peer_discovery_backend|target_cluster_size_hint|node_type|(?:classic_config|dns|k8s|aws|consul|etcd)\..*)$/,
    way: 'delete this line, the cluster lists its own hosts as peers',
  },
  {
    keys: /^(?:vm_memory_high_watermark(?:\..*)?|total_memory_available_override_value)$/,
    way: 'use memoryMiB or memoryWatermark',
  },
  { keys: /^disk_free_limit(?:\..*)?$/, way: 'use diskFreeLimit' },
  {
    keys: /^cluster_partition_handling(?:\..*)?$/,
    way: 'delete this line, the value depends on the version and the metadata store',
  },
  {
    keys: /^default_(?:user|pass|users|permissions|user_tags)(?:\..*)?$/,
    way: 'use administrator or addUser (users or applications in YAML)',
  },
  { keys: /^heartbeat$/, way: 'use heartbeatSeconds' },
  {
    keys: /^management\.listener\.ip$/,
    way: 'delete this line, the management UI listens on all addresses of its host',
  },
  {
    keys: /^management\.listener\.port$/,
    way: 'delete this line, or change the port with management.tcp.port, for HTTPS management.ssl.port',
  },
  {
    keys: /^management\.listener\.ssl(?:_opts\..*)?$/,
    way: 'delete this line, the management UI has HTTPS whenever the cluster has tls',
  },
  {
    keys: /^management\.listener\..*$/,
    way: 'delete this line, or use its equivalent that begins with management.tcp or management.ssl',
  },
];

/** The option behind each computed line that users can change. */
const OPTION_HINTS: Readonly<Record<string, string>> = {
  cluster_name: 'use name, which also names the hosts (needs TypeScript)',
  net_ticktime: 'use netTickTimeSeconds',
  'log.console.level': 'use logLevel',
  'raft.wal_max_size_bytes': 'delete this line, the size follows from memoryMiB',
};

/** Settings that every cluster already behaves as if it had. */
const IMPLIED_SETTINGS: ReadonlyMap<string, string> = new Map([
  ['cluster_formation.node_type', 'disc'],
  // Khepri stops a minority by itself.
  ['cluster_partition_handling', 'pause_minority'],
  ['default_permissions.configure', '.*'],
  ['default_permissions.read', '.*'],
  ['default_permissions.write', '.*'],
  ['default_user_tags.administrator', 'true'],
  ['management.listener.ssl', 'false'],
]);
/** Previous keys, and their current equivalents. */
const LEGACY_KEYS: ReadonlyMap<string, string> = new Map([
  ['management.listener.port', 'management.tcp.port'],
]);
const PEER_KEY = /^cluster_formation\.classic_config\.nodes\./;

/** The folder that outlives a container. */
const DATA_FOLDER = '/var/lib/rabbitmq';
const DATA_KEY = /^(?:raft|stream)\.data_dir$/;
const LOOPBACK = /^(?:127\.|localhost$|::1$)/;

/** Keys of computed lines that decide whether clients need a certificate. Deleting one would admit more. */
const VERIFICATION_KEY = /\.(?:verify|fail_if_no_peer_cert)$/;
/** Keys of computed lines that follow from the option `tls`. */
const TLS_KEY = /^(?:ssl_options|\w+\.ssl)\./;
/** Keys whose values end with a listener's port, e.g. `listeners.ssl.default` or `management.ssl.port`. */
const PORT_KEY = /(?:^|\.)(?:listeners\.(?:tcp|ssl)\.[\w-]+|(?:tcp|ssl)\.port)$/;
/**
 * Keys whose values are secrets. An extra line would show them in every plan.
 * Source: the schemas of RabbitMQ and its plugins.
 */
const SECRET_KEY =
  /(?:^|[._])(?:pass|passcode|passphrase|password|secret|secret_key|secret_access_key|token)$/;
/** Keys whose values are private keys themselves. */
const PRIVATE_KEY = /\.key\.(?:RSAPrivateKey|DSAPrivateKey|PrivateKeyInfo)$/;
/** RabbitMQ 4 reads values that were encrypted by `rabbitmqctl encrypt_conf_value`. */
export const ENCRYPTED_PREFIX = 'encrypted:';
/** A value that begins with `'` ends at the next `'`, if there is one. */
const VALUE = /'([^']*)'[ \t]*(?:#.*)?|('[^'#]*)(?:#[^']*)?|([^\s'#][^#]*)(?:#.*)?/;
const SETTING = new RegExp(`^[ \\t]*([\\w-]+(?:\\.[\\w-]+)*)[ \\t]*=[ \\t]*(?:${VALUE.source})$`);

/**
 * Parses `key = value` as the broker does. The value ends with the line or at a `#`, unless it is between
 * two `'`.
 * @returns undefined for an empty line, a comment or a malformed line
 */
export function parseSetting(line: string): RabbitMqSetting | undefined {
  const match = SETTING.exec(line);
  const [, key, quoted, unclosed, plain] = match ?? [];
  if (key === undefined) return undefined;
  const value = quoted ?? (unclosed ?? plain ?? '').trim();
  return { key, value };
}

/**
 * Renders the file of extra lines, which the broker reads after the computed files. Drops a line that repeats
 * a computed one. Keeps comments.
 * @param own contents of the computed files
 * @param what names the lines in messages
 * @throws ValidationError that lists each line which is malformed, has a password in plain text, contradicts
 *   another, takes the port of a computed listener, or would lose the data
 */
export function renderExtraConf(
  within: ErrorSubject | Problems,
  own: readonly string[],
  extra: readonly string[],
  what: LineKind = 'extra line',
): string {
  const computed = settingsOf(own.flatMap((text) => text.split('\n')));
  const seen = new Map<string, string>();
  const renderExtraLine = (subject: ErrorSubject, line: string): string => {
    assertExtraLines(subject, [line], describeSyntaxError);
    const setting = isComment(line) ? undefined : parseSetting(line);
    if (setting === undefined) return `${line.trim()}\n`;
    assertNoPassword(subject, what, setting);
    assertWorkable(subject, setting);
    if (repeatsComputedSetting(subject, what, computed, setting)) return '';
    const before = seen.get(setting.key);
    if (before === undefined) {
      seen.set(setting.key, setting.value);
      return `${line.trim()}\n`;
    }
    if (isSameValue(before, setting.value)) return '';
    throw new ValidationError(
      subject,
      `extra lines must not contradict each other, got "${setting.key} = ${before}" and "${line.trim()}": remove one`,
    );
  };
  return Problems.gather(within, (problems) =>
    problems.checkEach(extra, (line) => renderExtraLine(problems.subject, line)).join(''),
  );
}

function describeSyntaxError(line: string): string | undefined {
  if (isComment(line) || parseSetting(line) !== undefined) return undefined;
  return `extra line must read "key = value" or be a comment, got ${JSON.stringify(line)}`;
}

/** Returns whether a folder is on the volume of a broker. */
export function isOnVolume(path: string): boolean {
  return `${posix.normalize(path)}/`.startsWith(`${DATA_FOLDER}/`);
}

/** Rejects a value that deploys and volumes cannot work with. */
function assertWorkable(subject: ErrorSubject, { key, value }: RabbitMqSetting): void {
  if (DATA_KEY.test(key) && !isOnVolume(value)) {
    throw new ValidationError(
      subject,
      `${key} must be below ${DATA_FOLDER}, got ${value}: messages there would be lost with the container; ` +
        'delete this line',
    );
  }
  if (key === 'log.journald' && isSameValue(value, 'true')) {
    throw new ValidationError(
      subject,
      `${key} must be false, got ${value}: a container has no journal, so the broker would not start; ` +
        'delete this line, and read the log with the logs command',
    );
  }
  if (key !== 'distribution.listener.interface' || !LOOPBACK.test(value)) return;
  throw new ValidationError(
    subject,
    `${key} must be an address that the host name resolves to, got ${value}: no deploy would reach the broker; ` +
      'delete this line',
  );
}

/** Drops blank lines, a byte order mark and carriage returns, which editors save. Turns tabs into spaces. */
export function normaliseLines(lines: readonly string[]): readonly string[] {
  return lines.map((line) => line.replaceAll('\t', ' ').trim()).filter((line) => line !== '');
}

function isComment(line: string): boolean {
  return line.trim().startsWith('#');
}

/** Collects the values of lines by key. The last line of a key wins. */
export function settingsOf(all: readonly string[]): ReadonlyMap<string, string> {
  return new Map(parseSettings(all).map(({ key, value }) => [key, value]));
}

/** Reads the settings among `lines`, in their order. Skips comments and malformed lines. */
export function parseSettings(lines: readonly string[]): readonly RabbitMqSetting[] {
  return lines.map(parseSetting).filter((setting) => setting !== undefined);
}

/** Returns whether a computed setting says the same. */
function repeatsComputedSetting(
  subject: ErrorSubject,
  what: LineKind,
  computed: ReadonlyMap<string, string>,
  setting: RabbitMqSetting,
): boolean {
  const { key, value } = setting;
  const family = FAMILIES.find(({ keys }) => keys.test(key));
  const ours = computed.get(key);
  const meant = ours ?? computed.get(LEGACY_KEYS.get(key) ?? '') ?? IMPLIED_SETTINGS.get(key);
  if (meant !== undefined && isSameValue(meant, value)) return true;
  if (PEER_KEY.test(key) && [...computed].some(([name, node]) => PEER_KEY.test(name) && node === value))
    return true;
  if (ours === undefined) assertFreePort(subject, what, computed, setting);
  if (ours === undefined && family === undefined) return false;
  const same = ours === undefined ? [...computed].find(([name]) => family?.keys.test(name)) : [key, ours];
  const other = same === undefined ? 'what the cluster computes' : `"${same.join(' = ')}"`;
  const way = family?.way ?? OPTION_HINTS[key] ?? adviseOnFixedKey(key);
  throw new ValidationError(subject, `${what} must not contradict ${other}, got "${key} = ${value}": ${way}`);
}

function adviseOnFixedKey(key: string): string {
  if (!TLS_KEY.test(key)) return 'delete this line, the setting cannot be changed';
  return VERIFICATION_KEY.test(key)
    ? 'delete this line, tls.clientAuthority and tls.clientCertificates decide which clients are verified'
    : 'delete this line, the option tls sets it';
}

/** Rejects a port that is taken: a broker that cannot open a listener does not start. */
function assertFreePort(
  subject: ErrorSubject,
  what: LineKind,
  computed: ReadonlyMap<string, string>,
  setting: RabbitMqSetting,
): void {
  const port = portOf(setting);
  if (port === undefined) return;
  const taken = [...computed].find(([key, value]) => portOf({ key, value }) === port);
  if (taken === undefined) return;
  throw new ValidationError(
    subject,
    `${what} must not take the port of "${taken.join(' = ')}", got "${setting.key} = ${setting.value}": choose another port`,
  );
}

function portOf({ key, value }: RabbitMqSetting): string | undefined {
  return PORT_KEY.test(key) ? /(?:^|:)(\d+)$/.exec(value)?.[1] : undefined;
}

function assertNoPassword(subject: ErrorSubject, what: LineKind, { key, value }: RabbitMqSetting): void {
  if (PRIVATE_KEY.test(key)) {
    throw new ValidationError(
      subject,
      `${what} must not hold a private key, got one for ${key}: it would show in every plan; name its file with keyfile`,
    );
  }
  if (!SECRET_KEY.test(key) || value.startsWith(ENCRYPTED_PREFIX)) return;
  const family = FAMILIES.find(({ keys }) => keys.test(key));
  const way =
    family?.way ??
    `write settings: { '${key}': secret } with the Secret itself (in YAML, { variable: NAME })`;
  const form = isUnresolved(value) ? 'as part of a string' : 'in plain text';
  throw new ValidationError(
    subject,
    `${what} must not hold a password ${form}, got one for ${key}: it would show in every plan; ${way}`,
  );
}
