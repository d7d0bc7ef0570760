import { endpointAt, IFrontEnd } from '../core/listener';
import { Login } from '../core/model/login';
import { ISecret } from '../core/model/secret';
import { jaasLogin } from '../core/terraform/client-values';

/** The user as whom the members log in to each other, and change their membership. */
export const INNER_USER = 'inner';

/** The class by which a Java client logs in. */
export const DIGEST_MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';

/** Settings of a user. */
export interface ZooKeeperUserOptions {
  /** Printable ASCII without blanks, `"`, `\` and `$`. Never plain text. @default a generated password */
  readonly password?: ISecret;
}

/** The values with which a client of ZooKeeper logs in. */
export interface ZooKeeperClientProperties {
  readonly connectString: string;
  readonly username: string;
  /** Is sensitive. */
  readonly password: string;
  /** Text of the file that a Java client gets as `java.security.auth.login.config`. Is sensitive. */
  readonly jaasConfig: string;
}

/** A declared user. An ACL names it as `sasl:NAME`. */
export interface ZooKeeperUser extends Login {
  /**
   * Returns what this user's client needs, for a sensitive output or another resource.
   * @param front a pair of proxies, a load balancer or `host:port`. Default: all members
   * @throws ValidationError when Terraform does not know the password, or `front` lacks the listener
   */
  clientProperties(front?: IFrontEnd | string): ZooKeeperClientProperties;
}

/** Makes the handle of a user of the members in `connectString`. */
export function userHandle(login: Login, connectString: string): ZooKeeperUser {
  return {
    ...login,
    clientProperties: (front) => ({
      connectString:
        front === undefined ? connectString : endpointAt(`user ${login.name}`, front, 'zookeeper'),
      username: login.name,
      password: login.password.value,
      jaasConfig: `Client { ${jaasLogin(DIGEST_MODULE, login)} };`,
    }),
  };
}
