import { assertInteger } from '../../core/config/values';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions, defined } from '../../core/model/options';
import { ISecret } from '../../core/model/secret';
import { OPTIONS } from '../options.generated';

/** The user as whom the servers log in to each other. */
export const INNER_USER = 'inner';

/** Limits of a user on each broker. A broker delays its answers to a user who exceeds them. */
export interface KafkaQuota {
  /** @default no limit */
  readonly producerBytesPerSecond?: number;
  /** @default no limit */
  readonly consumerBytesPerSecond?: number;
  /** Time of the broker's request threads. 100 is one whole thread. @default no limit */
  readonly requestPercentage?: number;
}

/** Settings of a user. */
export interface KafkaUserOptions {
  /** Never plain text. @default a generated password */
  readonly password?: ISecret;
  /** @default `defaultQuota` of the cluster */
  readonly quota?: KafkaQuota;
}

/** A declared user. */
export interface KafkaUser {
  readonly name: string;
  /** The password, given or generated. */
  readonly password: ISecret;
}

/** @throws ValidationError for a name that clients or the list of super users could not carry */
export function assertUserName(subject: ErrorSubject, name: string): void {
  if (typeof name !== 'string' || !/^[A-Za-z0-9][\w.@-]{0,127}$/.test(name)) {
    throw new ValidationError(
      subject,
      `user must be at most 128 letters, digits and ._@-, with a letter or digit first, got ${JSON.stringify(name)}`,
    );
  }
  // Clients of a listener without a login are ANONYMOUS.
  if (name !== INNER_USER && name !== 'ANONYMOUS') return;
  throw new ValidationError(
    subject,
    `user must not be one of the servers' own, got "${name}": choose another name`,
  );
}

/**
 * Translates `quota` to Kafka's names.
 * @param option the option that holds it, for messages
 * @throws ValidationError for a limit that is no positive whole number
 */
export function quotaValues(
  subject: ErrorSubject,
  option: string,
  quota: KafkaQuota = {},
): Readonly<Record<string, number | undefined>> {
  assertOptions(subject, quota, OPTIONS.KafkaQuota, option);
  for (const [name, value] of Object.entries(defined(quota)))
    assertInteger(subject, `${option}.${name}`, value, 1, Number.MAX_SAFE_INTEGER);
  return {
    producer_byte_rate: quota.producerBytesPerSecond,
    consumer_byte_rate: quota.consumerBytesPerSecond,
    request_percentage: quota.requestPercentage,
  };
}
