import { ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Observer } from '../checker/clients';
import { BRIEF_JAVA } from '../rocketmq/remoting-clients';

/** Image of the clients, which set-up builds for tests. */
const CLIENT_IMAGE = 'cdktf-brokers-test/zookeeper-client:3.9';
/** How much of the clients' log an error quotes. */
const LOG_CHARACTERS = 4000;

/** Who connects to an ensemble, and from where. */
export interface ZooKeeperLogin {
  /** The connect string. */
  readonly servers: string;
  readonly user: string;
  readonly password: string;
  /** PEM of the authority that signed the servers' certificate. @default none: no TLS */
  readonly authority?: string;
  /** Docker network that the client joins. @default 'host' */
  readonly network?: string;
}

/** One Java process that runs `Clients.java`. It reads the password from standard input. */
export class ClientProcess {
  /** Resolves to the exit code. */
  public readonly ended: Promise<number>;
  /** The end of standard error. */
  public log = '';
  private readonly program: ChildProcessWithoutNullStreams;
  /** Takes the end of the job that runs. */
  private answer: ((error: string | undefined) => void) | undefined;

  /** @param observer hears of each write */
  public constructor(
    { user, password, authority, network = 'host' }: ZooKeeperLogin,
    private readonly observer?: Observer,
  ) {
    const options = [`--env=JAVA_TOOL_OPTIONS=${BRIEF_JAVA}`, `--network=${network}`];
    this.program = spawn('docker', ['run', '--rm', '--interactive', ...options, CLIENT_IMAGE]);
    // A process that ends early closes the pipe. Its exit code tells why.
    this.program.stdin.on('error', () => undefined);
    this.program.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.log = (this.log + text).slice(-LOG_CHARACTERS);
    });
    createInterface({ input: this.program.stdout }).on('line', (line) => {
      this.hear(line);
    });
    this.ended = new Promise((resolve, reject) => {
      this.program.once('error', reject).once('close', (code) => {
        resolve(code ?? 1);
      });
    });
    this.tell('login', user, password);
    if (authority !== undefined) this.tell('trust', authority);
  }

  public tell(...words: readonly (string | number)[]): void {
    this.program.stdin.write(`${words.map((word) => encodeURIComponent(word)).join(' ')}\n`);
  }

  /** Runs one job at a time. Resolves to its error, if it has one. */
  public job(...words: readonly (string | number)[]): Promise<string | undefined> {
    const answered = new Promise<string | undefined>((answer) => (this.answer = answer));
    this.tell(...words);
    return Promise.race([answered, this.ended.then((code) => `the clients ended with ${code}: ${this.log}`)]);
  }

  public async close(): Promise<void> {
    this.program.stdin.end();
    await this.ended;
  }

  private hear(line: string): void {
    const [what, ...words] = line.split(' ');
    const id = { publisher: Number(words.at(-2)), sequence: Number(words.at(-1)) };
    if (what === 'sent' || what === 'confirmed') this.observer?.[what](id);
    if (what === 'delivered') this.observer?.delivered(Number(words[0]), id, false);
    if (what === 'done') this.answer?.(undefined);
    if (what === 'failed') this.answer?.(words.join(' '));
  }
}
