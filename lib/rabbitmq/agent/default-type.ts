/** Rejects a new default queue type that would break clients, as rabbitmq_default_type.erl does. */
import { abbreviate } from '../../core/model/text/abbreviated-list';
import { AgentError } from '../../rollout/agent/agent-error';
import { DefinitionsDocument } from '../config/definitions';
import { ApiCaller } from './management-api';

const MAX_NAMES = 20;
/** A new vhost is not found. The import explains an unauthorised user. */
const IGNORED_STATUSES = [401, 404];
/** MQTT and federation choose the type of their own queues. */
const PLUGIN_QUEUE_NAME = /^(?:mqtt-subscription-|federation: )/;

/** A queue as the management API lists it. */
interface LiveQueue {
  readonly name: string;
  readonly type: string;
  readonly durable: boolean;
  readonly auto_delete: boolean;
  readonly exclusive: boolean;
}

/**
 * The API does not show whether the broker relaxes its check of a redeclaration, so this assumes that it does
 * not.
 * @throws AgentError that names the queues, before anything has changed
 */
export async function assertRedeclarable(
  { vhosts }: Pick<DefinitionsDocument, 'vhosts'>,
  ask: ApiCaller,
): Promise<void> {
  const names: string[] = [];
  for (const { name, metadata } of vhosts) {
    const next = metadata.default_queue_type;
    if (next !== undefined) names.push(...(await findAffectedQueues(name, next, ask)));
  }
  if (names.length === 0) return;
  throw new AgentError(
    'defaultQueueType cannot change yet: clients that redeclare these queues without a type would get ' +
      `PRECONDITION_FAILED: ${abbreviate(names, MAX_NAMES)}. To convert them with their messages, see ` +
      'node_modules/cdktf-brokers/docs/rabbitmq.md#change-the-default-queue-type',
  );
}

async function findAffectedQueues(vhost: string, next: string, ask: ApiCaller): Promise<readonly string[]> {
  const get = (collection: string, columns: string): Promise<unknown> =>
    ask({
      what: `read the queue types of vhost "${vhost}"`,
      method: 'GET',
      path: [collection, vhost],
      query: `columns=${columns}`,
      passes: IGNORED_STATUSES,
    });
  const live = (await get('vhosts', 'name,default_queue_type')) as
    | { readonly default_queue_type?: string }
    | undefined;
  // RabbitMQ 3 reports a missing default as the string "undefined".
  const now = live?.default_queue_type?.replace('undefined', 'classic') ?? 'classic';
  if (live === undefined || now === next) return [];
  const queues = (await get('queues', 'name,type,durable,auto_delete,exclusive')) as
    | readonly LiveQueue[]
    | undefined;
  return (queues ?? [])
    .filter((queue) => queue.durable && !queue.auto_delete && !queue.exclusive)
    .filter(({ name, type }) => type === now && !PLUGIN_QUEUE_NAME.test(name))
    .map(({ name, type }) => `${name} in vhost ${vhost} (${type})`);
}
