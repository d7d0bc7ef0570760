import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { REQUIRED_TEXT } from '../../core/model/options/option-kinds';
import { assertKind } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertNoPlaceholder } from '../../core/model/secrets/secret';

/** AMQP 0-9-1 carries names as short strings. */
const MAX_BYTES = 255;

/**
 * Checks text for the definitions: at most `maxBytes` of well-formed UTF-8, without control characters or
 * placeholders.
 * @param what names the text in the error, e.g. `routing key`
 * @throws ValidationError
 */
export function assertTextUpTo(subject: ErrorSubject, what: string, text: string, maxBytes: number): void {
  assertKind(subject, what, REQUIRED_TEXT, text);
  assertNoPlaceholder(subject, text);
  if (isUnresolved(text)) return;
  if (/\p{Cc}|\p{Surrogate}/u.test(text)) {
    throw new ValidationError(
      subject,
      `${what} must not contain control characters or half surrogate pairs, got ${JSON.stringify(text)}`,
    );
  }
  const bytes = Buffer.byteLength(text, 'utf8');
  if (bytes > maxBytes) {
    throw new ValidationError(subject, `${what} must have at most ${maxBytes} bytes of UTF-8, got ${bytes}`);
  }
}

/** Checks text as `assertTextUpTo` does, with the limit of AMQP. */
export function assertText(subject: ErrorSubject, what: string, text: string): void {
  assertTextUpTo(subject, what, text, MAX_BYTES);
}

/**
 * Checks the name of a vhost, user, policy, exchange or queue: as `assertText`, and not empty.
 * @throws ValidationError
 */
export function assertEntityName(subject: ErrorSubject, what: string, name: string): void {
  if (typeof name !== 'string' || name === '') {
    throw new ValidationError(subject, `${what} must be a non-empty string, got ${JSON.stringify(name)}`);
  }
  assertText(subject, what, name);
}

/**
 * Checks a name as `assertEntityName` does, and rejects tokens. Nodes name the file of a password after it.
 * The number of a token changes with the stack, which would rename that file.
 * @throws ValidationError
 */
export function assertKnownName(subject: ErrorSubject, what: string, name: string): void {
  assertEntityName(subject, what, name);
  assertKnownText(subject, what, name, 'the file of the password is named after it');
}

/** Rejects tokens. @throws ValidationError with `reason` when `text` is known only at apply */
export function assertKnownText(subject: ErrorSubject, what: string, text: string, reason: string): void {
  if (!isUnresolved(text)) return;
  throw new ValidationError(
    subject,
    `${what} must be known at synth, got a Terraform expression: ${reason}, so pass a literal string`,
  );
}

/**
 * Checks the name of an exchange or queue as `assertEntityName` does, and rejects reserved names.
 * @throws ValidationError for a name that begins with `amq.`
 */
export function assertDeclarableName(subject: ErrorSubject, what: string, name: string): void {
  assertEntityName(subject, what, name);
  if (name.startsWith('amq.')) {
    throw new ValidationError(
      subject,
      `${what} must not begin with amq., which is reserved for the broker, got "${name}"`,
    );
  }
}

/** Checks a tag as `assertEntityName` does. @throws ValidationError for a comma as well */
export function assertTag(subject: ErrorSubject, tag: string): void {
  assertEntityName(subject, 'tag', tag);
  if (tag.includes(',')) {
    throw new ValidationError(
      subject,
      `tag must not contain a comma, got "${tag}": pass each tag as a separate entry`,
    );
  }
}
