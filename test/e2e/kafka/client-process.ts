import type { Deployment } from '../support/deployment';
import { JavaProcess, JavaProcessOptions } from '../support/java-process';

/** The client image, which the setup builds for tests. */
const CLIENT_IMAGE = 'cdktf-brokers-test/kafka-client:4.4';

/**
 * Settings with which a client gives up on an unresponsive broker within seconds. By default it waits 30 s.
 */
export const FAIL_OVER_SETTINGS: Readonly<Record<string, string>> = {
  acks: 'all',
  'request.timeout.ms': '3000',
  'delivery.timeout.ms': '60000',
  // A client tries the unresponsive broker once more before it asks another one.
  'socket.connection.setup.timeout.ms': '500',
  'socket.connection.setup.timeout.max.ms': '1000',
  // How often a client asks for the new leader. By default the backoff grows to one second.
  'retry.backoff.max.ms': '100',
  // After an outage a client knows only the first broker that came back, by default for 5 minutes.
  'metadata.max.age.ms': '5000',
};

/** The credentials of a client, and how it reaches the cluster. */
export interface KafkaLogin {
  /** `address:port` of brokers, as a list or with commas. */
  readonly servers: string | readonly string[];
  readonly user: string;
  readonly password: string;
  /** PEM of the CA that signed the brokers' certificate. @default none: no TLS */
  readonly authority?: string;
  /** Docker network that the client joins. @default 'host' */
  readonly network?: string;
  /** Addresses for DNS names that the test machine cannot resolve. @default none */
  readonly names?: Readonly<Record<string, string>>;
  /** More settings of the client. @default none */
  readonly settings?: Readonly<Record<string, string>>;
  /** The output of `connect`, which replaces all other settings. @default none */
  readonly printed?: Readonly<Record<string, string>>;
}

/** Outputs of the stack `kafka`. */
export interface KafkaAccess {
  readonly bootstrap_servers: string | readonly string[];
  readonly app_name: string;
  readonly app_password: string;
  readonly administrator_name: string;
  readonly administrator_password: string;
}

/** Credentials of the application's user. */
export function appOf({ bootstrap_servers, app_name, app_password }: KafkaAccess): KafkaLogin {
  return { servers: bootstrap_servers, user: app_name, password: app_password };
}

/** Credentials of the administrator. */
export function administratorOf(access: KafkaAccess): KafkaLogin {
  return { ...appOf(access), user: access.administrator_name, password: access.administrator_password };
}

/** Asks `connect` for the settings of a user. */
export async function readPrintedLogin(
  deployment: Pick<Deployment, 'brokers'>,
  cluster: string,
  user: string,
): Promise<KafkaLogin> {
  const { stdout, output } = await deployment.brokers('connect', cluster, '--user', user);
  const lines = [...stdout.matchAll(/^([\w.]+)=(.*)$/gm)];
  const printed = Object.fromEntries(lines.map(([, name = '', value = '']) => [name, value]));
  const servers = printed['bootstrap.servers'];
  if (servers === undefined) throw new Error(`connect printed no settings: ${output}`);
  return { servers, user, password: '', printed };
}

/** Lists the brokers of a connection in Kafka's format. */
export function serversOf({ servers }: KafkaLogin): string {
  return [servers].flat().join(',');
}

/** Lists the settings with which a client logs in. */
export function settingsOf(login: KafkaLogin): Record<string, string> {
  const { user, password, authority, settings, printed } = login;
  if (printed !== undefined) return { ...printed };
  const credentials = `username=${JSON.stringify(user)} password=${JSON.stringify(password)}`;
  return {
    ...FAIL_OVER_SETTINGS,
    'auto.offset.reset': 'earliest',
    'isolation.level': 'read_committed',
    'bootstrap.servers': serversOf(login),
    'security.protocol': authority === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required ${credentials};`,
    ...(authority === undefined
      ? {}
      : { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': authority }),
    ...settings,
  };
}

/** Runs Kafka's `Clients.java` with the given credentials. */
export class ClientProcess extends JavaProcess {
  public constructor(login: KafkaLogin, options: Pick<JavaProcessOptions, 'hear' | 'java'> = {}) {
    super(CLIENT_IMAGE, { ...options, network: login.network, names: login.names });
    this.logIn(login);
  }

  /** Sets the credentials of all clients that start later. */
  public logIn(login: KafkaLogin): void {
    for (const setting of Object.entries(settingsOf(login))) this.tell('set', ...setting);
  }
}

/** Runs one command of `Clients.java` in a process of its own, and returns its lines. */
export function runJob(login: KafkaLogin, line: string): Promise<readonly string[]> {
  const clients = new ClientProcess(login);
  return clients.mustDo(...line.split(' ')).finally(() => clients.close());
}
