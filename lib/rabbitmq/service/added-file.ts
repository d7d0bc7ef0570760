import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { FileSpec, ServiceSecret } from '../../core/model/hosts/service';
import { REQUIRED_TEXT } from '../../core/model/options/option-kinds';
import { assertKind, assertOptions } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import {
  assertNoPlaceholder,
  assertSecret,
  ISecret,
  secretPlaceholder,
} from '../../core/model/secrets/secret';
import { NOT_EMPTY } from '../../core/model/secrets/secret-form';
import { secretNameOf } from '../../core/model/secrets/secret-name';
import { withLineEnd } from '../../core/secret';
import { ENVIRONMENT_CONF_PATH } from '../config/environment-conf';
import { OPTIONS } from '../options.generated';

/** Files of a node, and the secrets that they contain. */
export interface NodeFiles {
  readonly files: readonly FileSpec[];
  readonly secrets: readonly ServiceSecret[];
}

/** A text file on every node. Give either `text` or `secret`. The file ends with a line break. */
export interface NodeFileOptions {
  /** Content that may appear in `cdktf diff`. */
  readonly text?: string;
  /** Content that must not appear in a diff, such as a private key. */
  readonly secret?: ISecret;
  /** User and group of the file. @default 'root' for `text`, 'rabbitmq' for `secret` */
  readonly owner?: 'root' | 'rabbitmq';
  /** Octal permissions. @default '0644' for `text`, '0400' for `secret` */
  readonly mode?: string;
  /**
   * What a change to the file does. `restart` restarts the nodes one at a time. Use `none` for a file that
   * the broker reads each time it needs it.
   * @default 'restart'
   */
  readonly onChange?: 'none' | 'restart';
}

const PATH = /^(?:\/(?!\.\.?(?:\/|$))[\w.+-]+)+$/;
/** Paths that the library or the engine manages, each with the option to use instead. */
const RESERVED_PATHS: readonly (readonly [RegExp, string])[] = [
  [/^\/etc\/rabbitmq\/(?:rabbitmq\.conf(?:ig)?$|conf\.d(?:\/|$))/, 'use settings or extraLines'],
  [/^\/etc\/rabbitmq\/advanced\.config$/, 'use advanced'],
  [/^\/etc\/rabbitmq\/enabled_plugins$/, 'use plugins'],
  [/^\/etc\/rabbitmq\/definitions\.json$/, 'use addDefinitions (definitions in YAML)'],
  [/^\/etc\/rabbitmq\/tls(?:\/|$)/, 'use tls, or another folder'],
  [/^\/var\/lib\/rabbitmq(?:\/|$)/, 'the broker keeps its data there; choose a path below /etc/rabbitmq'],
  [
    /^\/(?:(?:etc|opt|run)\/brokers|dev|proc|sys|etc\/(?:hosts|hostname|resolv\.conf))(?:\/|$)/,
    'choose a path below /etc/rabbitmq',
  ],
];

/**
 * Describes a file that the user adds.
 * @throws ValidationError for a path that is malformed or reserved, a bad option, or a private key as text
 */
export function addedFile(subject: ErrorSubject, path: string, options: NodeFileOptions): NodeFiles {
  assertKind(subject, 'the path of a file', REQUIRED_TEXT, path);
  assertPath(subject, path);
  assertOptions(subject, options, OPTIONS.NodeFileOptions);
  const { text, secret, onChange = 'restart' } = options;
  const {
    owner = secret === undefined ? 'root' : 'rabbitmq',
    mode = secret === undefined ? '0644' : '0400',
  } = options;
  const reject = (problem: string): never => {
    throw new ValidationError(subject, `file ${path} ${problem}`);
  };
  if ((text === undefined) === (secret === undefined))
    reject(`must have text or secret, got ${text === undefined ? 'neither' : 'both'}`);
  assertOneOf(subject, 'owner', owner, ['root', 'rabbitmq']);
  assertOneOf(subject, 'onChange', onChange, ['none', 'restart']);
  if (!/^0?[0-7]{3}$/.test(mode)) reject(`must have an octal mode, got "${mode}": write e.g. '0640'`);
  const traits = { path, owner, mode: mode.padStart(4, '0'), onChange };
  if (text !== undefined) {
    assertNoPlaceholder(subject, text);
    if (text.includes('\0')) reject('must be text, got a zero byte: put binary files into the image');
    if (text.includes('\ufffd'))
      reject('must be text in UTF-8, got U+FFFD, as from GBK: save its file as UTF-8');
    if (text.includes('PRIVATE KEY-----'))
      reject(
        'must not have a private key as text, which would show in every plan: use { secret: Secret.fromFile(…) } (secret.variable in YAML)',
      );
    return { files: [{ ...traits, text }], secrets: [] };
  }
  assertSecret(subject, 'secret', secret);
  const name = secretNameOf('file', path);
  return {
    files: [{ ...traits, text: `${secretPlaceholder(name, 'raw')}\n` }],
    secrets: [{ name, secret: withLineEnd(secret), form: NOT_EMPTY }],
  };
}

/**
 * Checks that no two files of a node have the same path, and that no path is a parent folder of another.
 * @throws ValidationError otherwise
 */
export function assertDistinctPaths(subject: ErrorSubject, paths: readonly string[]): void {
  for (const [index, path] of paths.entries()) {
    const other = paths.find((each, at) => at !== index && (each === path || each.startsWith(`${path}/`)));
    if (other === undefined) continue;
    const way =
      other === ENVIRONMENT_CONF_PATH ? 'use erlangFlags instead of this file' : 'choose another path';
    throw new ValidationError(
      subject,
      `the files of a node must have different paths, got ${path} and ${other}: ${way}`,
    );
  }
}

function assertPath(subject: ErrorSubject, path: string): void {
  if (!PATH.test(path)) {
    throw new ValidationError(
      subject,
      `the path of a file must be absolute, of letters, digits and . _ + -, got ${JSON.stringify(path)}: ` +
        'write e.g. /etc/rabbitmq/ldap-ca.pem',
    );
  }
  const way = RESERVED_PATHS.find(([paths]) => paths.test(path))?.[1];
  if (way !== undefined)
    throw new ValidationError(subject, `the path of a file must not be reserved, got ${path}: ${way}`);
}
