import { ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { BRIEF_JAVA } from '../rocketmq/remoting-clients';

/** Image of the clients, which set-up builds for tests. */
export const CLIENT_IMAGE = 'cdktf-brokers-test/kafka-client:4.4';

/** Lets a client leave a silent broker in seconds. By default it waits 30 s for an answer. */
export const FAIL_OVER_SETTINGS: Readonly<Record<string, string>> = {
  acks: 'all',
  'request.timeout.ms': '3000',
  'delivery.timeout.ms': '60000',
  // A client tries the silent broker once more before it asks another one.
  'socket.connection.setup.timeout.ms': '500',
  'socket.connection.setup.timeout.max.ms': '1000',
  // A client asks for the new leader this often. By default its pauses grow to a second.
  'retry.backoff.max.ms': '100',
  // After an outage a client knows only the first broker that came back, by default for 5 minutes.
  'metadata.max.age.ms': '5000',
};

/** Limits how much of the clients' log an error quotes. */
const LOG_CHARACTERS = 4000;

/** Says who connects to a cluster, and from where. */
export interface KafkaLogin {
  /** `address:port` of brokers, as a list or with commas. */
  readonly servers: string | readonly string[];
  readonly user: string;
  readonly password: string;
  /** PEM of the authority that signed the brokers' certificate. @default none: no TLS */
  readonly authority?: string;
  /** Docker network that the client joins. @default 'host' */
  readonly network?: string;
  /** Addresses of DNS names that no server here resolves. @default none */
  readonly names?: Readonly<Record<string, string>>;
  /** More settings of the client. @default none */
  readonly settings?: Readonly<Record<string, string>>;
}

/** Outputs of the stack `kafka`. */
export interface KafkaAccess {
  readonly bootstrap_servers: string | readonly string[];
  readonly app_name: string;
  readonly app_password: string;
  readonly administrator_name: string;
  readonly administrator_password: string;
}

/** Login of the application's user. */
export function appOf({ bootstrap_servers, app_name, app_password }: KafkaAccess): KafkaLogin {
  return { servers: bootstrap_servers, user: app_name, password: app_password };
}

/** Login of the administrator. */
export function administratorOf(access: KafkaAccess): KafkaLogin {
  return { ...appOf(access), user: access.administrator_name, password: access.administrator_password };
}

/** Lists the brokers of a login as Kafka reads them. */
export function serversOf({ servers }: KafkaLogin): string {
  return [servers].flat().join(',');
}

/** Lists the settings with which a client logs in. */
export function settingsOf(login: KafkaLogin): Record<string, string> {
  const { user, password, authority, settings } = login;
  const credentials = `username=${JSON.stringify(user)} password=${JSON.stringify(password)}`;
  return {
    ...FAIL_OVER_SETTINGS,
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

/** Holds what a job of `Clients.java` told. */
export interface JobResult {
  readonly lines: readonly string[];
  /** The client's exception with its causes. Absent when the job succeeded. */
  readonly error?: string;
}

/** Options of a process of clients. */
export interface ClientProcessOptions {
  /** Hears each line of standard output. @default nobody */
  readonly hear?: (line: string) => void;
  /** Options of Java. @default those that save processor time */
  readonly java?: string;
}

/** One Java process that runs `Clients.java`. It reads the password from standard input. */
export class ClientProcess {
  /** Resolves to the exit code. */
  public readonly ended: Promise<number>;
  /** The end of standard error. */
  public log = '';
  private readonly program: ChildProcessWithoutNullStreams;
  /** Jobs without an answer, the oldest first. */
  private readonly jobs: { readonly lines: string[]; readonly answer: (result: JobResult) => void }[] = [];

  public constructor(login: KafkaLogin, { hear, java = BRIEF_JAVA }: ClientProcessOptions = {}) {
    const options = [`--env=JAVA_TOOL_OPTIONS=${java}`, `--network=${login.network ?? 'host'}`];
    for (const [name, address] of Object.entries(login.names ?? {}))
      options.push(`--add-host=${name}:${address}`);
    this.program = spawn('docker', ['run', '--rm', '--interactive', ...options, CLIENT_IMAGE]);
    // A process that ends early closes the pipe. Its exit code tells why.
    this.program.stdin.on('error', () => undefined);
    this.program.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.log = (this.log + text).slice(-LOG_CHARACTERS);
    });
    createInterface({ input: this.program.stdout }).on('line', (line) => {
      hear?.(line);
      this.collect(line);
    });
    this.ended = new Promise((resolve, reject) => {
      this.program.once('error', reject).once('close', (code) => {
        resolve(code ?? 1);
      });
    });
    this.logIn(login);
  }

  /** Sets the login of all clients that start later. */
  public logIn(login: KafkaLogin): void {
    for (const setting of Object.entries(settingsOf(login))) this.tell('set', ...setting);
  }

  public tell(...words: readonly (string | number)[]): void {
    this.program.stdin.write(`${words.map((word) => encodeURIComponent(word)).join(' ')}\n`);
  }

  /** Runs a job. A process that ends meanwhile fails the job, unless its exit code is 0. */
  public job(...words: readonly (string | number)[]): Promise<JobResult> {
    const lines: string[] = [];
    const answered = new Promise<JobResult>((answer) => this.jobs.push({ lines, answer }));
    this.tell(...words);
    const ended = this.ended.then((code) =>
      code === 0 ? { lines } : { lines, error: `the clients ended with ${code}: ${this.log}` },
    );
    return Promise.race([answered, ended]);
  }

  /** Runs a job and returns its lines. @throws Error when it fails */
  public async mustDo(...words: readonly (string | number)[]): Promise<readonly string[]> {
    const { lines, error } = await this.job(...words);
    if (error !== undefined) throw new Error([`${words.join(' ')} failed`, ...lines, error].join('\n'));
    return lines;
  }

  /** Ends the process after its jobs. */
  public async close(): Promise<void> {
    this.program.stdin.end();
    await this.ended;
  }

  private collect(line: string): void {
    const [job] = this.jobs;
    if (job === undefined) return;
    const [, error] = /^failed (.*)/.exec(line) ?? [];
    if (line !== 'done' && error === undefined) {
      job.lines.push(line);
      return;
    }
    this.jobs.shift();
    job.answer(error === undefined ? { lines: job.lines } : { lines: job.lines, error });
  }
}
