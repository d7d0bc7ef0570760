import { Login } from '../../../examples/rocketmq/clients';
import { ConsumerGroup, PublisherGroup } from '../checker/clients';
import { JavaClients } from '../checker/java-clients';
import { JavaProcess, Words } from '../support/java-process';

/** Image of the clients, which set-up builds for tests. */
export const CLIENT_IMAGE = 'cdktf-brokers-test/rocketmq-client:5.5';
const MESSAGES_PER_SECOND = 50;

/** Starts RocketMQ's `Clients.java`. An empty user does not log in. */
function logIn({ endpoint, user, password }: Login, hear: (line: string) => void): JavaProcess {
  const clients = new JavaProcess(CLIENT_IMAGE, { hear });
  clients.write(`as ${endpoint} ${user} ${password}`);
  return clients;
}

/** Has the clients do one `work` and end. Returns the lines that they print. */
export async function remotingJob(login: Login, work: string): Promise<string[]> {
  const lines: string[] = [];
  const clients = logIn(login, (line) => lines.push(line));
  clients.write(work);
  await clients.close();
  if ((await clients.ended) !== 0) throw new Error([...lines, clients.log].join('\n'));
  return lines;
}

/** Speaks the remoting protocol. Each publisher sends to one queue, and a topic has a consumer group of its name. */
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

  protected consuming(run: string, number: number, { queue: topic }: ConsumerGroup): Words {
    return ['consume', number, run, topic, topic];
  }
}
