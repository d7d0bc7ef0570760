import { writeFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { MessageView, Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { consumerOptionsOf, Login, optionsOf, send } from '../../../examples/rocketmq/clients';
import { must } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';
import type { DeliverySettings } from '../apps/rocketmq-delivery';
import { Deployment } from '../support/deployment';
import { BRIEF_JAVA } from '../support/java-process';
import { fetchArtifacts } from '../support/maven';
import { SILENT } from '../traffic/rocketmq';

export const PROGRAM = 'test/e2e/apps/rocketmq-delivery';
export const CLIENT_4 = ['client:4.9.8', 'acl:4.9.8'];
export const SPRING_STARTER = ['spring-boot-starter:2.3.4'];
/** The shortest time for which a proxy hides a message from other consumers. */
const INVISIBLE_MILLISECONDS = 10_000;

/** Returns the bodies `NAME 0`, `NAME 1` and so on. */
export function numbered(name: string, count: number): string[] {
  return Array.from({ length: count }, (_, number) => `${name} ${number}`);
}

/** A deployment of the program `rocketmq-delivery`, and clients with the settings that `connect` prints. */
export class DeliveryCluster extends Deployment<DeliverySettings> {
  private login: Login | undefined;

  public constructor(settings: DeliverySettings) {
    super(settings);
    this.useCurrentRelease();
  }

  public useCurrentRelease(): void {
    this.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  }

  public async listBrokers(group = ''): Promise<string[]> {
    const running = await must(
      'docker',
      'ps',
      '--format={{.Names}}',
      `--filter=name=^${this.settings.prefix}-`,
    );
    return running.split('\n').filter((name) => name.includes(`-broker-${group}`));
  }

  public mqadmin(line: string): Promise<string> {
    const name = `${this.settings.prefix}-mq`;
    return this.succeeds('cli', name, '--', 'mqadmin', ...line.replace('CLUSTER', name).split(' '));
  }

  /** Sends each body after the one before is confirmed. In a FIFO topic, its first word is its message group. */
  public async send(topic: string, bodies: Iterable<string>, milliseconds = 0): Promise<void> {
    const producer = new Producer({
      ...optionsOf(await this.logIn(), topic),
      logger: SILENT,
      maxAttempts: 1,
    });
    const isFifo = this.settings.topics[topic]?.type === 'FIFO';
    await producer.startup();
    try {
      for (const body of bodies) {
        const messageGroup = body.split(' ')[0] ?? '';
        await send(producer, { topic, body: Buffer.from(body), ...(isFifo && { messageGroup }) }, 300_000);
        await pause(milliseconds);
      }
    } finally {
      await producer.shutdown();
    }
  }

  /**
   * Receives by gRPC until `isDone` or the time is up. Resolves to the bodies that it has acknowledged.
   * @param accept decides for each message of a batch whether to acknowledge it
   */
  public async receive(
    topic: string,
    group: string,
    isDone: (bodies: readonly string[]) => boolean,
    { seconds = 45, accept = (_message: MessageView): boolean => true } = {},
  ): Promise<string[]> {
    const consumer = new SimpleConsumer({
      ...consumerOptionsOf(await this.logIn(), topic, group),
      logger: SILENT,
    });
    const [bodies, deadline] = [[] as string[], Date.now() + seconds * 1000];
    const work = async (): Promise<void> => {
      while (!isDone(bodies) && Date.now() < deadline) {
        const messages = await consumer.receive(32, INVISIBLE_MILLISECONDS).catch(() => pause(200, []));
        const accepted = messages.filter(accept);
        bodies.push(...accepted.map(({ body }) => body.toString()));
        for (const message of accepted) await consumer.ack(message).catch(() => undefined);
      }
    };
    await consumer.startup();
    // Each call asks one broker group, and waits if that has nothing.
    await Promise.all([work(), work(), work(), work()]).finally(() => consumer.shutdown());
    return bodies;
  }

  /** Receives by gRPC until a message arrives, and does not acknowledge it. */
  public async leaveUnacknowledged(topic: string, group: string): Promise<void> {
    const taken: MessageView[] = [];
    const accept = (message: MessageView): boolean => {
      taken.push(message);
      return false;
    };
    await this.receive(topic, group, () => taken.length > 0, { accept });
    if (taken.length === 0) throw new Error(`${group} receives nothing from ${topic}`);
  }

  /** Resolves to those of `bodies` that a gRPC consumer does not receive. */
  public async findMissing(
    topic: string,
    group: string,
    bodies: readonly string[],
    seconds = 45,
  ): Promise<string[]> {
    const listMissing = (received: readonly string[]): string[] =>
      bodies.filter((body) => !received.includes(body));
    return listMissing(
      await this.receive(topic, group, (received) => listMissing(received).length === 0, { seconds }),
    );
  }

  /** Runs a class of `applications` with artifacts of RocketMQ, through the proxies. Needs a JDK and Maven. */
  public async runJava(main: string, artifacts: readonly string[], ...words: string[]): Promise<string> {
    const folder = await mkdtemp(join(this.directory, 'java-'));
    await fetchArtifacts(
      folder,
      artifacts.map((name) => `org.apache.rocketmq:rocketmq-${name}`),
    );
    const [file, classes] = [
      join(folder, 'app.properties'),
      ['-cp', `${folder}:${folder}/target/dependency/*`],
    ];
    writeFileSync(file, await this.connect('spring'), { mode: 0o600 });
    await must('javac', ...classes, '-d', folder, join(__dirname, 'applications', `${main}.java`));
    return must('java', ...BRIEF_JAVA.split(' '), `-Duser.home=${folder}`, ...classes, main, file, ...words);
  }

  /** Resolves to the bodies that a remoting consumer receives, at most `count`. */
  public async receiveByRemoting(topic: string, group: string, count: number): Promise<string[]> {
    const output = await this.runJava('Reader', CLIENT_4, topic, group, String(count));
    return output.match(/(?<=^took ).*/gm) ?? [];
  }

  private connect(format: string): Promise<string> {
    return this.succeeds('connect', `${this.settings.prefix}-mq`, '--user', 'app', '--as', format);
  }

  private async logIn(): Promise<Login> {
    if (this.login !== undefined) return this.login;
    const printed = await this.connect('java');
    // The client for Node.js takes one address.
    const read = (name: string): string => new RegExp(`^${name}=([^;\n]*)`, 'm').exec(printed)?.[1] ?? '';
    this.login = { endpoint: read('endpoints'), user: read('accessKey'), password: read('accessSecret') };
    return this.login;
  }
}
