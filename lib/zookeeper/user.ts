import { ITerraformDependable } from 'cdktf';
import { endpointAt, IFrontEnd } from '../core/listener';
import { Login } from '../core/model/secrets/login';
import { ISecret } from '../core/model/secrets/secret';
import { availableAfter, jaasLogin } from '../core/terraform/expressions/client-values';

/** The user for inter-node authentication and membership changes. */
export const INNER_USER = 'inner';

/** The JAAS login module of a Java client. */
export const DIGEST_MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';

/** Settings of a user. */
export interface ZooKeeperUserOptions {
  /** Printable ASCII without whitespace, `"`, `\` and `$`. Never plain text. @default a generated password */
  readonly password?: ISecret;
}

/** The connection settings and credentials of a ZooKeeper client. */
export interface ZooKeeperClientProperties {
  readonly connectString: string;
  readonly username: string;
  /** A sensitive value. */
  readonly password: string;
  /** Contents of the file that a Java client gets as `java.security.auth.login.config`. A sensitive value. */
  readonly jaasConfig: string;
}

/** A declared user. An ACL names it as `sasl:NAME`. */
export interface ZooKeeperUser extends Login {
  /**
   * Returns this user's client settings, for a sensitive output or another resource.
   * @param front a HAProxy pair, a load balancer or `host:port`. Default: all members
   * @throws ValidationError when Terraform does not know the password, or `front` has no such listener
   */
  clientProperties(front?: IFrontEnd | string): ZooKeeperClientProperties;
}

/** Creates the handle of a user of the members in `connectString`. */
export function userHandle(login: Login, connectString: string, ready: ITerraformDependable): ZooKeeperUser {
  return {
    ...login,
    clientProperties: (front) => ({
      connectString:
        front === undefined ? connectString : endpointAt(`user ${login.name}`, front, 'zookeeper'),
      username: login.name,
      password: availableAfter(ready, login.password.value),
      jaasConfig: availableAfter(ready, `Client { ${jaasLogin(DIGEST_MODULE, login)} };`),
    }),
  };
}
