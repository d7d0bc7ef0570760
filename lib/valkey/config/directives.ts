import { assertExtraLines } from '../../core/config/extra-lines';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { kindOf } from '../../core/model/option-kinds';
import { ValkeySettings } from '../replication-props';

/** A line of `valkey.conf` that a user has given. */
export interface Directive {
  /** In lower case, and with `replica` where Valkey also takes `slave`. */
  readonly name: string;
  readonly value: string;
}

const NAME = /^[a-z][\w.-]*$/i;
/** Directives that add to each other. */
const REPEATABLE = ['save', 'loadmodule', 'client-output-buffer-limit'];
/** Directives that the replication depends on or that hold secrets, each with the way out. */
const REFUSED: readonly (readonly [RegExp, string])[] = [
  [/^(?:requirepass|user|aclfile)$/, 'use addUser and administrator'],
  [/^(?:master|primary)(?:auth|user)$/, 'use innerPassword'],
  [/^(?:replicaof|replica-priority|replica-announced)$/, 'the sentinels choose the primary'],
  [/^(?:port|bind|replica-announce-(?:ip|port))$/, 'the hosts find each other there'],
  [/^tls-(?:port|replication|cluster|auth-clients|.*-file(?:-pass)?|ca-cert-dir)$/, 'use tls'],
  [/^(?:appendonly|appenddirname|dir)$/, 'a host that restarts needs its append-only file'],
  [/^(?:daemonize|supervised|logfile|include)$/, 'the container runs the server and keeps its log'],
  [/^rename-command$/, 'sentinels need the commands, so limit users by commands of addUser'],
  [/^cluster-enabled$/, 'a replication has no shards'],
  [/^sentinel$/, 'these lines are for servers, so use downAfterMilliseconds'],
];

/**
 * Reads the directives that a user gives the servers.
 * @throws ValidationError for anything that is no directive, a refused one, and two values of one
 */
export function givenDirectives(
  subject: ErrorSubject,
  settings: ValkeySettings = {},
  lines: readonly string[] = [],
): readonly Directive[] {
  const given = [
    ...lines.flatMap((line) => ofLine(subject, line)),
    ...Object.entries(settings).flatMap(([name, value]) => ofSetting(subject, name, value)),
  ];
  const values = new Map<string, string>();
  for (const { name, value } of given) {
    const first = values.get(name) ?? value;
    if (first !== value && !REPEATABLE.includes(name)) {
      throw new ValidationError(
        subject,
        `${name} must have one value, got "${first}" and "${value}": keep one`,
      );
    }
    values.set(name, first);
  }
  return given;
}

function ofLine(subject: ErrorSubject, given: unknown): readonly Directive[] {
  if (typeof given !== 'string')
    throw new ValidationError(subject, `extra line must be a text, got ${kindOf(given)}: write name value`);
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
    `settings.${name} must be a text, a whole number, true or false, got ${kindOf(value)}`,
  );
}

/** No message of a refused directive repeats its value, which may be a password. */
function directive(subject: ErrorSubject, written: string, value: string): Directive {
  if (!NAME.test(written)) {
    throw new ValidationError(
      subject,
      `a directive must begin with a name of letters, digits and ._-, got ${JSON.stringify(written.replace(/(?<=[=:\s]).+/s, '…'))}: write e.g. maxclients 5000`,
    );
  }
  const name = written.toLowerCase().replace(/\bslave/, 'replica');
  const [, way] = REFUSED.find(([names]) => names.test(name)) ?? [];
  if (way !== undefined)
    throw new ValidationError(subject, `settings and extraLines must not set ${name}: ${way}`);
  assertExtraLines(subject, [`${name} ${value}`], () =>
    value === '' ? `${name} must have a value, got none: write "" for an empty one` : undefined,
  );
  return { name, value };
}
