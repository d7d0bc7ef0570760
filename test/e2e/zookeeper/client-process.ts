import { omitUndefined } from '../../../lib/core/model/options/options';
import { JavaProcess } from '../support/java-process';

/** The client image, which the setup builds for tests. */
const CLIENT_IMAGE = 'cdktf-brokers-test/zookeeper-client:3.10';

/** The credentials of a client, and how it reaches the ensemble. */
export interface ZooKeeperLogin {
  /** The connect string. */
  readonly servers: string;
  readonly user: string;
  readonly password: string;
  /** PEM of the CA that signed the servers' certificate. @default none: no TLS */
  readonly authority?: string;
  /** Docker network that the client joins. @default 'host' */
  readonly network?: string;
}

/** Runs ZooKeeper's `Clients.java` with the given credentials. */
export class ClientProcess extends JavaProcess {
  public constructor({ user, password, authority, network }: ZooKeeperLogin, hear?: (line: string) => void) {
    super(CLIENT_IMAGE, { network, ...omitUndefined({ hear }) });
    this.tell('login', user, password);
    if (authority !== undefined) this.tell('trust', authority);
  }
}
