/** The quorum queue that PerfTest sends through. */
import { BenchError, eventually } from './command';
import { Outputs } from './deployment';
import { Target } from './perf-test';

const QUEUE = 'throughput';
export const PORT = 5672;

/** Recreates the queue, with its leader on the first broker and a member on each. */
export async function createQueue(outputs: Outputs): Promise<void> {
  const queue = {
    durable: true,
    arguments: { 'x-queue-type': 'quorum', 'x-queue-leader-locator': 'client-local' },
  };
  await api(outputs, 'DELETE');
  const created = await api(outputs, 'PUT', queue);
  if (!created.ok)
    throw new BenchError(`the queue could not be declared: the broker answered ${created.status}`);
  await eventually('a queue with a member on each broker', 60, async () => {
    const online = (await describeQueue(outputs))?.online ?? [];
    return online.length === outputs.management_urls.length ? true : undefined;
  });
}

interface QueueDescription {
  readonly leader?: string;
  readonly online?: readonly string[];
}

export async function describeQueue(outputs: Outputs): Promise<QueueDescription | undefined> {
  const response = await api(outputs, 'GET');
  return response.ok ? ((await response.json()) as QueueDescription) : undefined;
}

/** Sends a request for a queue to the first broker's management API. */
export function api(outputs: Outputs, method: string, body?: unknown, queue = QUEUE): Promise<Response> {
  const { administrator_name, administrator_password, management_urls } = outputs;
  const login = Buffer.from(`${administrator_name}:${administrator_password}`).toString('base64');
  return fetch(`${management_urls[0] ?? ''}/api/queues/%2F/${queue}`, {
    method,
    headers: { authorization: `Basic ${login}`, 'content-type': 'application/json' },
    signal: AbortSignal.timeout(30_000),
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
}

export function target(outputs: Outputs, host: string): Target {
  const { administrator_name: user, administrator_password: password } = outputs;
  return { host, port: PORT, user, password, queue: QUEUE };
}
