import { assertLimits } from '../../core/config/limits';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { describeValue, isUnresolved } from '../../core/model/options/unresolved';
import { assertInteger, assertOneOf } from '../../core/model/options/values';
import { assertSecret, ISecret } from '../../core/model/secrets/secret';
import { OPTIONS } from '../options.generated';

const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const;
const NAME = /^(?:[\w.-]+\*?|\*)$/;

/** Credentials for an external cluster. */
export interface KafkaSourceLogin {
  /** Name of the user. */
  readonly name: string;
  /** May have all printable ASCII characters but `"` and `\`. */
  readonly password: ISecret;
  /** SASL mechanism. @default 'SCRAM-SHA-512' */
  readonly mechanism?: 'SCRAM-SHA-512' | 'SCRAM-SHA-256' | 'PLAIN';
}

/** Enables TLS for a source cluster. */
export interface KafkaSourceTls {
  /** PEM CA certificates that verify its brokers. @default the public CAs */
  readonly authority?: string;
}

/** An external cluster of Kafka 2.1 or newer. */
export interface KafkaSource {
  /** Brokers as `host:port`. The mirror must reach all brokers at the addresses that they advertise. */
  readonly servers: readonly string[];
  /** Needs `Read` and `DescribeConfigs` on the topics, and `Describe` on the groups. @default none */
  readonly login?: KafkaSourceLogin;
  /** Connects with TLS. @default none */
  readonly tls?: KafkaSourceTls;
}

/** Settings of a mirror, apart from its source. */
export interface KafkaMirrorSettings {
  /**
   * Names of topics. One that ends with `*` is a prefix. They keep their names.
   *
   * The mirror creates undeclared topics with the settings that they have in the source.
   */
  readonly topics: readonly string[];
  /**
   * Consumer groups whose offsets are translated. A final `*` makes a prefix. Groups named `connect-*` and
   * `console-consumer-*` are never copied.
   *
   * Offsets arrive within about 30 s, and may point earlier than the original. A group whose offset is older
   * than the first copied record gets none.
   *
   * Offsets only move forward. After a switch, consumers skip no copied record. A group that kept up repeats
   * about its last 30 s, and one that lagged repeats more, up to everything that was copied.
   * @default all
   */
  readonly groups?: readonly string[];
  /** How many tasks share the partitions, 1 to 64. @default 4 */
  readonly tasks?: number;
  /** Memory of MirrorMaker, from 512. Half of it is Java's heap. @default 1024 */
  readonly memoryMiB?: number;
  /** How long a deploy waits for MirrorMaker to become healthy. @default 300 */
  readonly readyTimeoutSeconds?: number;
  /**
   * Address of its host.
   *
   * Hosts get their default addresses in the order of your code, so removing a mirror moves the hosts that
   * were created after it.
   * @default chosen by the platform
   */
  readonly address?: string;
}

/** @throws ValidationError for an unknown option, and for a bad value outside `from` */
export function assertMirror(subject: ErrorSubject, name: string, options: KafkaMirrorSettings): void {
  assertForm(subject, 'the name of a mirror', name, /^(?!target$)[a-z][a-z0-9]*$/, 'old');
  assertOptions(subject, options, OPTIONS.KafkaMirrorOptions);
  const { topics, groups = ['*'], tasks = 1, memoryMiB = 512 } = options;
  assertEach(subject, 'topics', topics, NAME, 'orders or orders-*');
  assertEach(subject, 'groups', groups, NAME, 'billing or billing-*');
  assertInteger(subject, 'tasks', tasks, 1, 64);
  assertInteger(subject, 'memoryMiB', memoryMiB, 512, 65_536);
  assertLimits(subject, { readyTimeoutSeconds: options.readyTimeoutSeconds });
}

/** @throws ValidationError for an unknown option or a bad value */
export function assertSource(subject: ErrorSubject, source: KafkaSource): void {
  assertOptions(subject, source, OPTIONS.KafkaSource, 'from');
  const { servers, login, tls } = source;
  const known = servers.length === 0 ? [''] : servers.filter((each) => !isUnresolved(each));
  for (const each of known)
    assertForm(subject, 'from.servers', each, /^[\w.-]+:\d{1,5}$/, '192.168.0.11:9092');
  assertOptions(subject, tls, OPTIONS.KafkaSourceTls, 'from.tls');
  assertOptions(subject, login, OPTIONS.KafkaSourceLogin, 'from.login');
  if (login === undefined) return;
  assertForm(subject, 'from.login.name', login.name, /^[\w.@$+-]+$/, 'mirror');
  assertSecret(subject, 'from.login.password', login.password);
  assertOneOf(subject, 'from.login.mechanism', login.mechanism ?? MECHANISMS[0], MECHANISMS);
}

function assertEach(
  subject: ErrorSubject,
  option: string,
  texts: readonly string[],
  form: RegExp,
  example: string,
): void {
  if (texts.length === 0) throw new ValidationError(subject, `${option} must not be empty: write e.g. ['*']`);
  for (const text of texts) assertForm(subject, option, text, form, example);
}

function assertForm(
  subject: ErrorSubject,
  option: string,
  text: string,
  form: RegExp,
  example: string,
): void {
  if (typeof text !== 'string' || !form.test(text))
    throw new ValidationError(subject, `${option} must look like ${example}, got ${describeValue(text)}`);
}
