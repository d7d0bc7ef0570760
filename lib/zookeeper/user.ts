import { ErrorSubject, ValidationError } from '../core/model/errors';
import { ISecret } from '../core/model/secret';

/** The user as whom the members log in to each other, and change their membership. */
export const INNER_USER = 'inner';
/** ZooKeeper lets a user of this name pass every ACL of the scheme `sasl`. */
const SUPER_USER = 'super';

/** Settings of a user. */
export interface ZooKeeperUserOptions {
  /** Printable ASCII without blanks, `"`, `\` and `$`. Never plain text. @default a generated password */
  readonly password?: ISecret;
}

/** A declared user. An ACL names it as `sasl:NAME`. */
export interface ZooKeeperUser {
  readonly name: string;
  /** The password, given or generated. */
  readonly password: ISecret;
}

/** @throws ValidationError for a name that a login file could not carry, or that is reserved */
export function assertUserName(subject: ErrorSubject, name: string): void {
  if (typeof name !== 'string' || !/^[A-Za-z0-9][\w.-]{0,127}$/.test(name)) {
    throw new ValidationError(
      subject,
      `user must be at most 128 letters, digits and ._-, with a letter or digit first, got ${JSON.stringify(name)}`,
    );
  }
  if (name !== INNER_USER && name !== SUPER_USER) return;
  throw new ValidationError(
    subject,
    `user must not be one of the members' own, got "${name}": choose another name`,
  );
}
