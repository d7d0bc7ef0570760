import { ErrorSubject } from '../errors';
import { OptionNames } from '../options/options';
import { Login } from '../secrets/login';
import { ServerTlsOptions } from '../tls/tls';
import { ProductBackup } from './backup';
import { ProductCommands } from './operator';
import { SoftwareVersion } from './software-version';

/**
 * Which server a connection must reach:
 * - `any`: any healthy server.
 * - `first`: the first healthy server, so that all clients use the same one.
 * - `leader`: the server that currently accepts writes.
 * - `each`: the server that the client chooses. Host N uses `port` + N.
 */
export type Reach = 'any' | 'first' | 'leader' | 'each';

/** A port of the servers that a front end offers to clients. */
export interface ClientPort {
  /** Names the listener. With the reach `each`, the number of the host is appended. */
  readonly name: string;
  readonly port: number;
  /** Port in place of `port` where the group has `tls`. @default `port` */
  readonly tlsPort?: number;
  readonly reach: Reach;
  /** Whether the servers advertise an address to clients. @default true for the reach `each` */
  readonly advertised?: boolean;
  /** Lets a front end use what it knows of the protocol. @default 'tcp' */
  readonly protocol?: 'tcp' | 'amqp';
}

/** Declares what is special about the TLS of a product. */
export interface ProductTls {
  /** Names that the option `tls` takes. */
  readonly options: OptionNames<ServerTlsOptions>;
  /**
   * Returns why the product does not support `tls`, and what to do instead.
   * @default it supports everything
   */
  readonly refusalOf?: (tls: ServerTlsOptions) => string | undefined;
  /**
   * How its nodes verify each other, for a generated certificate: by their host names, or by the CA alone.
   * @default none is generated for inter-node traffic
   */
  readonly betweenNodes?: 'by-name' | 'by-authority';
}

/** Declares what is special about a product. A `ServerGroup` derives the rest. */
export interface Product<Version extends SoftwareVersion = SoftwareVersion> {
  /** Names the software where images and machines are chosen. Also names its user and its folders. */
  readonly kind: string;
  /** Display name, e.g. `ZooKeeper`. */
  readonly title: string;
  readonly defaultVersion: Version;
  /** Default of the option `readyTimeoutSeconds`. */
  readonly readyTimeoutSeconds: number;
  /**
   * Matches the beginning of the configuration lines that decide how a server stores its data. A server that
   * crashes after one has changed may have rewritten its data, so it is not rolled back. The expression must
   * mean the same to `grep -E` and JavaScript.
   * @default no line does
   */
  readonly storageSettings?: string;
  /** Port of `endpoints`. */
  readonly endpoint: Pick<ClientPort, 'port' | 'tlsPort'>;
  /** Ports of `listeners()`. */
  readonly clients: readonly ClientPort[];
  /** Returns the programs behind `cli` and `drill`, for a group's client ports. @default there are none */
  readonly commands?: (clients?: readonly ClientPort[]) => ProductCommands;
  /** Returns what a `Backup` saves. @default a `Backup` rejects the product */
  readonly backup?: () => ProductBackup;
  /** Names that the option `administrator` takes. @default `name` and `password` */
  readonly administratorOptions?: OptionNames<Partial<Login>>;
  /** @default the product has no TLS, and rejects the option */
  readonly tls?: ProductTls;
  /** Construct id of a generated `innerPassword`. @default 'inner-password' */
  readonly innerSecretId?: string;
  /** Throws a `ValidationError` for an invalid user name. @default the product validates names itself */
  readonly assertUserName?: (subject: ErrorSubject, name: string) => void;
}
