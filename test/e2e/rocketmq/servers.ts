import { CommandResult, eventually, must, run } from '../../../scripts/command';
import { Target } from '../checker/host-faults';
import type { RunningServer } from '../contract/row';

export const NODE = '/opt/brokers/bin/rocketmq-node';

/** Answer of `rocketmq-node` in the container of a server, e.g. to `ready`. */
export function ask(container: string, action: string): Promise<CommandResult> {
  return run('docker', ['exec', container, NODE, action]);
}

/** Role of the server in a container, as it says itself, e.g. `master of broker-a`. */
export async function roleOf(container: string): Promise<string> {
  const told = await must('docker', 'exec', container, NODE, 'describe');
  return told.trim().replace(/^RocketMQ [\d.]+, /, '');
}

/** The one of `containers` that says so of itself, e.g. `master of`. */
export function whichever(containers: readonly string[], says: string): Target {
  return () =>
    eventually(`one of ${containers.join(', ')} ${says}`, 60, async () => {
      const roles = await Promise.all(containers.map((name) => ask(name, 'describe')));
      return containers[roles.findIndex(({ output }) => output.includes(says))];
    });
}

/** Header of an answer. */
interface Answer {
  /** 0 where the request was carried out. */
  readonly code: number;
  /** Why a request was rejected. */
  readonly remark?: string;
  readonly extFields?: Readonly<Record<string, string>>;
}

/** Header and body of the answer of the broker in a container to a request of the remoting protocol that is signed by its own user. */
export async function request(
  container: string | RunningServer,
  code: number,
  fields: object,
  body = '{}',
): Promise<readonly [Answer, string]> {
  const script = [
    'import json, os, sys',
    'sys.path.insert(0, "/opt/brokers/bin")',
    'import rocketmq_remoting as remoting',
    'own = remoting.members(os.environ["BROKER_GROUP"])[remoting.HOST]',
    'code, fields, body = int(sys.argv[1]), json.loads(sys.argv[2]), sys.argv[3].encode()',
    'header, body = remoting.ask(own, code, fields, body, signed=True, seconds=10)',
    'print(json.dumps([header, body.decode()]))',
  ].join('\n');
  const words = ['python3', '-Bc', script, String(code), JSON.stringify(fields), body];
  const answer = await (typeof container === 'string'
    ? must('docker', 'exec', container, ...words)
    : container.exec(...words));
  return JSON.parse(answer) as [Answer, string];
}

/** Counts the messages that the broker in a container has stored in the first `queues` queues of a topic. */
export async function storedIn(container: string, topic: string, queues: number): Promise<number> {
  const answers = await Promise.all(
    Array.from({ length: queues }, (_, queueId) => request(container, 30, { topic, queueId })),
  );
  return answers.reduce((sum, [{ extFields }]) => sum + Number(extFields?.['offset']), 0);
}

/** Names of users with `filter` in them, as the broker in a container has them; those by which servers know each other begin with `inner-`. */
export async function usersOf(container: string, filter: string): Promise<readonly string[]> {
  const [, body] = await request(container, 3005, { filter });
  return (JSON.parse(body) as { readonly username: string }[]).map(({ username }) => username);
}

/**
 * Header of the answer that a producer gets from the broker in a container to a message for `topic`.
 * @param delayLevel one of RocketMQ 4, e.g. 9 for five minutes
 */
export async function sendTo(container: string, topic: string, delayLevel = 0): Promise<Answer> {
  const [header] = await request(container, 10, {
    producerGroup: 'test',
    topic,
    defaultTopic: 'TBW102',
    defaultTopicQueueNums: 1,
    queueId: 0,
    sysFlag: 0,
    bornTimestamp: Date.now(),
    flag: 0,
    properties: `DELAY\u0001${delayLevel}\u0002`,
    reconsumeTimes: 0,
    unitMode: false,
    batch: false,
  });
  return header;
}

/**
 * Whether the servers in all `containers` are healthy, with the brokers in sync. Otherwise rejects with one
 * server's reason.
 */
export async function allServe(containers: readonly string[]): Promise<true> {
  const answers = await Promise.all(containers.map((name) => ask(name, 'ready')));
  const open = answers.find(({ code }) => code !== 0);
  if (open !== undefined) throw new Error(open.output);
  return true;
}

/** Waits until the servers in all `containers` are healthy, with the brokers in sync. */
export async function untilAllServe(containers: readonly string[], seconds: number): Promise<void> {
  await eventually('all servers serve', seconds, () => allServe(containers));
}
