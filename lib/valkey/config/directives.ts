import { assertExtraLines } from '../../core/config/extra-lines';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { kindOf } from '../../core/model/options/option-kinds';
import { Problems } from '../../core/model/options/problem-collector';
import { CommonSettings } from '../../core/server-group';
import { plainPortOf, VALKEY_PORTS } from '../ports';
import { ValkeyReplicationProps } from '../replication-props';
import { HOME } from './data-folder';

/** A line of `valkey.conf` that a user has given. */
export interface Directive {
  /** In lower case, and with `replica` where Valkey also takes `slave`. */
  readonly name: string;
  readonly value: string;
}

const NAME = /^[a-z][\w.-]*$/i;
/** The word after `sentinel`, if a value follows it. A lone word might be a password. */
const SENTINEL_OPTION = /^[a-z-]+(?= )/;
/** Directives that add to each other. */
const REPEATABLE = ['save', 'loadmodule', 'client-output-buffer-limit'];
/** Directives that the replication depends on or that hold secrets, each with the fix to suggest. */
const RESERVED_DIRECTIVES: readonly (readonly [RegExp, string])[] = [
  [/^requirepass$/, "use addUser('default', { password }) (in YAML, a user named default)"],
  [/^(?:user|aclfile)$/, 'use addUser and administrator (users in YAML)'],
  [
    /^(?:master|primary)(?:auth|user)$/,
    'delete this line, the hosts log in to each other with innerPassword',
  ],
  [
    /^(?:replicaof|replica-priority|replica-announced)$/,
    'delete this line, the sentinels choose the primary',
  ],
  [/^replica-read-only$/, 'delete this line, a write to a replica is acknowledged and lost'],
  [
    /^(?:port|bind|replica-announce-(?:ip|port))$/,
    'delete this line, each host gets its own address and ports',
  ],
  [
    /^tls-(?:port|replication|cluster|auth-clients|.*-file(?:-pass)?|ca-cert-dir)$/,
    'delete this line, the option tls sets it',
  ],
  [/^(?:appendonly|appenddirname|dir)$/, 'delete this line, a host that restarts needs its append-only file'],
  [/^(?:daemonize|supervised|logfile)$/, 'delete this line, the container runs the server and keeps its log'],
  [
    /^rename-command$/,
    'sentinels need the commands, so restrict users with the commands option of addUser (users in YAML)',
  ],
  [/^include$/, 'replace this line with the lines of that file'],
  [/^cluster-enabled$/, 'delete this line, a replication has no shards'],
  [/^sentinel down-after-milliseconds$/, 'use downAfterMilliseconds'],
  [/^sentinel failover-timeout$/, 'delete this line, the timeout follows from downAfterMilliseconds'],
  [/^sentinel(?: |$)/, 'delete this line, the replication configures its own sentinels'],
];
/** Lines with those names that are allowed, because they match what the library sets. */
const REDUNDANT_LINES = [
  ...['appendonly', 'replica-announced', 'replica-read-only'].map((name) => `${name} yes`),
  ...['daemonize', 'supervised', 'cluster-enabled'].map((name) => `${name} no`),
  'tls-cluster no',
  ...['*', '* -::*', '0.0.0.0'].map((addresses) => `bind ${addresses}`),
  ...['.', './', HOME, `${HOME}/`].map((folder) => `dir ${folder}`),
  'replica-priority 100',
  'appenddirname appendonlydir',
  'logfile ',
];
/** Factors of the units of memory; see the head of Valkey's `valkey.conf`. */
const UNITS: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  k: 1e3,
  kb: 2 ** 10,
  m: 1e6,
  mb: 2 ** 20,
  g: 1e9,
  gb: 2 ** 30,
};

/**
 * Reads the user's directives, and drops those that match what the library sets. Collects an error for each
 * malformed or reserved directive, and for conflicting values.
 */
export function givenDirectives(
  problems: Problems,
  {
    settings = {},
    extraLines = [],
    tls,
  }: Pick<ValkeyReplicationProps, 'settings' | 'extraLines'> & Pick<CommonSettings, 'tls'>,
): readonly Directive[] {
  const { subject } = problems;
  const agreeing = [
    ...REDUNDANT_LINES,
    `port ${plainPortOf('server', tls)}`,
    `tls-port ${tls === undefined ? 0 : VALKEY_PORTS.server.tls}`,
    ...(tls?.betweenNodes === undefined
      ? ['tls-replication no', 'tls-auth-clients no']
      : ['tls-replication yes']),
  ];
  const read = [
    ...problems.checkEach(extraLines, (line) => ofLine(subject, line)),
    ...problems.checkEach(Object.entries(settings), ([name, value]) => ofSetting(subject, name, value)),
  ]
    .flat()
    .filter(({ name, value }) => !agreeing.includes(`${name} ${normaliseValue(value)}`));
  const given = problems.checkEach(read, (each) => requireUnreserved(subject, each));
  const values = new Map<string, string>();
  for (const { name, value } of given) {
    const first = values.get(name) ?? value;
    if (normaliseValue(first) !== normaliseValue(value) && !REPEATABLE.includes(name))
      problems.add(`${name} must have one value, got "${first}" and "${value}": keep one`);
    values.set(name, first);
  }
  return given;
}

/** Returns the value of the directive `name` in lower case and without quotes, if it is given. */
export function valueIn(directives: readonly Directive[], name: string): string | undefined {
  const found = directives.find((each) => each.name === name);
  return found && normaliseValue(found.value);
}

/** Returns the number that the directive `name` has, with its unit applied. Valkey rejects other values. */
export function numberIn(directives: readonly Directive[], name: string): number | undefined {
  const [, digits, unit = ''] = /^(\d+)([kmg]?b?)$/.exec(valueIn(directives, name) ?? '') ?? [];
  return digits === undefined ? undefined : Number(digits) * (UNITS[unit] ?? 1);
}

function normaliseValue(value: string): string {
  return value.replace(/^(["'])(.*)\1$/, '$2').toLowerCase();
}

function ofLine(subject: ErrorSubject, given: unknown): readonly Directive[] {
  if (typeof given !== 'string')
    throw new ValidationError(subject, `extra line must be a string, got ${kindOf(given)}: write name value`);
  const line = given.replaceAll('\t', ' ').trim();
  if (/^(?:#.*)?$/.test(line)) return [];
  const [name = ''] = line.split(/\s/, 1);
  return [directive(subject, name, line.slice(name.length).trim())];
}

function ofSetting(subject: ErrorSubject, name: string, value: unknown): readonly Directive[] {
  if (value === undefined) return [];
  if (typeof value === 'boolean') return [directive(subject, name, value ? 'yes' : 'no')];
  if (typeof value === 'string') return [directive(subject, name, value.trim() || '""')];
  if (typeof value === 'number' && Number.isSafeInteger(value))
    return [directive(subject, name, String(value))];
  throw new ValidationError(
    subject,
    `settings.${name} must be a string, a whole number, true or false, got ${kindOf(value)}`,
  );
}

function directive(subject: ErrorSubject, written: string, value: string): Directive {
  if (NAME.test(written)) return { name: written.toLowerCase().replace(/\bslave/, 'replica'), value };
  throw new ValidationError(
    subject,
    `a directive must begin with a name of letters, digits and ._-, got ${JSON.stringify(written.replace(/(?<=[=:\s]).+/s, '…'))}: write e.g. maxclients 5000`,
  );
}

/** Errors for reserved directives never include the value, which may be a password. */
function requireUnreserved(subject: ErrorSubject, { name, value }: Directive): Directive {
  const [option = ''] = name === 'sentinel' ? (SENTINEL_OPTION.exec(value.toLowerCase()) ?? []) : [];
  const setting = `${name} ${option}`.trim();
  const [, fix] = RESERVED_DIRECTIVES.find(([names]) => names.test(setting)) ?? [];
  if (fix !== undefined)
    throw new ValidationError(subject, `settings and extraLines must not set ${setting}: ${fix}`);
  assertExtraLines(subject, [`${name} ${value}`], () =>
    value === '' ? `${name} must have a value, got none: write "" for an empty one` : undefined,
  );
  return { name, value };
}
