import { Login } from '../../../examples/rocketmq/clients';
import { ConsumerGroup, PublisherGroup } from '../checker/clients';
import { JavaClients } from '../checker/java-clients';
import { JavaProcess, Words } from '../support/java-process';

/** The client image, which the setup builds for tests. */
export const CLIENT_IMAGE = 'cdktf-brokers-test/rocketmq-client:5.5';
const MESSAGES_PER_SECOND = 50;

/** Starts RocketMQ's `Clients.java`. With an empty user name it does not authenticate. */
function logIn(
  { endpoint, user, password }: Login,
  hear: (line: string) => void,
  network?: string,
): JavaProcess {
  const clients = new JavaProcess(CLIENT_IMAGE, { hear, network });
  clients.write(`as ${endpoint} ${user} ${password}`);
  return clients;
}

/**
 * Runs the single command `work` in a new client process. Returns the lines that it prints.
 * @param network the Docker network of the client, by default that of this machine
 */
export async function remotingJob(login: Login, work: string, network?: string): Promise<string[]> {
  const lines: string[] = [];
  const clients = logIn(login, (line) => lines.push(line), network);
  clients.write(work);
  await clients.close();
  if ((await clients.ended) !== 0) throw new Error([...lines, clients.log].join('\n'));
  return lines;
}

/**
 * The checker's clients for the remoting protocol. Each publisher sends to one queue, and a consumer
 * group is named after its audience, or else its topic.
 */
export class RemotingClients extends JavaClients {
  public constructor(private readonly login: Login) {
    super();
  }

  protected open(hear: (line: string) => void): JavaProcess {
    return logIn(this.login, hear);
  }

  protected publishing(run: string, number: number, group: PublisherGroup): Words {
    return ['publish', number, run, group.routingKey, group.messagesPerSecond ?? MESSAGES_PER_SECOND];
  }

  protected consuming(run: string, number: number, { queue, audience = queue }: ConsumerGroup): Words {
    return ['consume', number, run, queue, audience];
  }
}
