import { CommandResult, eventually, must, run } from '../../../scripts/command';
import { Target } from '../checker/host-faults';
import type { RunningServer } from '../contract/row';

export const NODE = '/opt/brokers/bin/rocketmq-node';

/** Runs an action of `rocketmq-node`, e.g. `ready`, in the container of a server. */
export function ask(container: string, action: string): Promise<CommandResult> {
  return run('docker', ['exec', container, NODE, action]);
}

/** Returns the role that the server in a container reports, e.g. `master of broker-a`. */
export async function roleOf(container: string): Promise<string> {
  const told = await must('docker', 'exec', container, NODE, 'describe');
  return told.trim().replace(/^RocketMQ [\d.]+, /, '');
}

/** Targets the one of `containers` whose reported role contains `says`, e.g. `master of`. */
export function whichever(containers: readonly string[], says: string): Target {
  return () =>
    eventually(`one of ${containers.join(', ')} ${says}`, 60, async () => {
      const roles = await Promise.all(containers.map((name) => ask(name, 'describe')));
      return containers[roles.findIndex(({ output }) => output.includes(says))];
    });
}

/** Header of a response. */
interface Answer {
  /** 0 if the request succeeded. */
  readonly code: number;
  /** Why a request was rejected. */
  readonly remark?: string;
  readonly extFields?: Readonly<Record<string, string>>;
}

/**
 * Sends a remoting protocol request to the broker in a container, signed as the broker's own user. Returns
 * the header and body of the response.
 */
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

/** Sends a request to the name server or controller at `address`, or to the leading `controller`. */
export async function requestAt(
  container: string,
  address: string,
  code: number,
  fields: object,
  body = '',
): Promise<unknown> {
  const script = [
    'import json, sys',
    'sys.path.insert(0, "/opt/brokers/bin")',
    'import rocketmq_remoting as remoting',
    'address = remoting.controller() if sys.argv[1] == "controller" else sys.argv[1]',
    'print(json.dumps(remoting.told(address, int(sys.argv[2]), json.loads(sys.argv[3]), sys.argv[4].encode())))',
  ].join('\n');
  const words = [address, String(code), JSON.stringify(fields), body];
  return JSON.parse(await must('docker', 'exec', container, 'python3', '-Bc', script, ...words));
}

/** Returns a setting of the running broker in a container. */
export async function readSetting(container: string, name: string): Promise<string | undefined> {
  return new RegExp(`^${name}=(.*)`, 'm').exec((await request(container, 26, {}))[1])?.[1];
}

/** Counts the messages that the broker in a container has stored in the first `queues` queues of a topic. */
export async function storedIn(container: string, topic: string, queues: number): Promise<number> {
  const answers = await Promise.all(
    Array.from({ length: queues }, (_, queueId) => request(container, 30, { topic, queueId })),
  );
  return answers.reduce((sum, [{ extFields }]) => sum + Number(extFields?.['offset']), 0);
}

/**
 * Lists the users on the broker in a container whose names contain `filter`. The users with which the servers
 * authenticate to each other begin with `inner-`.
 */
export async function usersOf(container: string, filter: string): Promise<readonly string[]> {
  const [, body] = await request(container, 3005, { filter });
  // The response has no body if no user matches.
  if (body.trim() === '') return [];
  return (JSON.parse(body) as { readonly username: string }[]).map(({ username }) => username);
}

/**
 * Sends a message for `topic` to the broker in a container, as a producer would. Returns the response header.
 * @param delayLevel a delay level of RocketMQ 4, e.g. 9 for five minutes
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
 * Resolves if the servers in all `containers` are healthy and the brokers are in sync. Otherwise rejects with
 * one server's reason.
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
