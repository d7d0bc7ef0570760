import { TerraformStack } from 'cdktf';
import { HaproxyPair, IPlatform, ISecret, ServerTlsOptions } from '../../../lib';
import { ServerGroup } from '../../../lib/extend';
import { ITrafficClient } from '../traffic/traffic';

/** Holds what the contract gives to a product. */
export interface Wanted {
  /** Goes into the product's props. */
  readonly common: {
    readonly platform: IPlatform;
    readonly name: string;
    readonly readyTimeoutSeconds: number;
    readonly logFormat?: 'json';
  };
  /** Goes into the props of a pair of proxies. @default none */
  readonly front?: { readonly floatingAddress: string } | { readonly hosts: number };
  /** Passwords by name. Each user may write and read `orders`. */
  readonly users: readonly (readonly [string, ISecret])[];
  /** Value of the row's setting. */
  readonly value: number;
  /** Replaces props of the product. */
  readonly props: { readonly tls?: ServerTlsOptions; readonly [other: string]: unknown };
  /** Release series, if the row knows others than the default. */
  readonly series?: string;
  /** Whether things named `kept` and `doomed` are declared. Only `doomed` may be deleted. @default false */
  readonly hasExtras?: boolean;
  /** Whether each message of `orders` is flushed before it is acknowledged. @default the product's way */
  readonly flushed?: boolean;
  /** Whether a new master may confirm before a copy has found it, where that is the product's way. @default false */
  readonly confirmsAlone?: boolean;
}

/** Says where a client connects, and as whom. */
export interface Login {
  readonly endpoint: string;
  readonly user: string;
  readonly password: string;
  /** Verifies the servers, for a client that must speak TLS to them. @default the product has no TLS */
  readonly authority?: string;
}

/** Gives access to the container of a server. */
export interface RunningServer {
  readonly address: string;
  /** Runs a command that must succeed. Resolves to its standard output. */
  readonly exec: (...words: readonly string[]) => Promise<string>;
}

/** Describes a deployed product. */
export interface Deployed {
  readonly administrator: Login;
  /** In the order of the row's `servers`. */
  readonly servers: readonly RunningServer[];
}

/** Describes a declared product. */
export interface Declared {
  readonly endpoint: string;
  readonly product: ServerGroup;
  readonly pair?: HaproxyPair;
}

/** Describes everything product-specific for the contract test. */
export interface Row {
  /** Declares the product on three hosts, each of which has a replica of `orders`. */
  readonly declare: (stack: TerraformStack, wanted: Wanted) => Declared;
  /** Containers that a change of the setting restarts, each without the product's name before it. */
  readonly servers: readonly string[];
  /** Values of the setting before and after the change. */
  readonly values: readonly [number, number];
  /** Asks each running server for its value of the setting. */
  readonly valuesOf: (deployed: Deployed) => Promise<readonly number[]>;
  /** Changes something declared by hand, as somebody might in the night. */
  readonly drift: (deployed: Deployed) => Promise<unknown>;
  /** Lists the lines in which `status` reports that. */
  readonly drifted: readonly RegExp[];
  /** Lists the ports of each host that show the certificate. */
  readonly tlsPorts: readonly number[];
  /**
   * Makes a real client for `orders`.
   * @param recovered if given, a message counts only when two hosts have it, and stays there until this is fulfilled
   */
  readonly client: (login: Login, recovered?: Promise<unknown>) => ITrafficClient;
  /** Logs in with a real client. Resolves to the reason of a rejection. */
  readonly errorOf: (login: Login) => Promise<string | undefined>;
  /** Matches the reason for a wrong password. */
  readonly wrongPassword: RegExp;
}

/** Resolves to the text of a rejection, and otherwise to nothing. */
export function reasonOf(attempt: Promise<unknown>): Promise<string | undefined> {
  return attempt.then(() => undefined, String);
}
