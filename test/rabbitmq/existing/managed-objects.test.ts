import { TerraformStack } from 'cdktf';
import { ExistingRabbitMqCluster, RabbitMqCluster, RabbitMqVersion, Secret } from '../../../lib';
import { ManagedObjects } from '../../../lib/rabbitmq/agent/managed-objects';
import { ApiCaller } from '../../../lib/rabbitmq/agent/management-api';
import { StackRecord } from '../../../lib/rabbitmq/agent/records';
import { DefinitionsDocument } from '../../../lib/rabbitmq/config/definitions';
import { readAgentRequest, writeStack } from '../../written-stack';

const IO = { print: () => undefined, now: () => 0, pause: () => Promise.resolve() };
const NOTHING = { users: [] } as unknown as DefinitionsDocument;
const DELETE = { removalPolicy: 'delete' } as const;

function synthesise(declare: (cluster: ExistingRabbitMqCluster) => unknown): DefinitionsDocument {
  const directory = writeStack((app) => {
    const stack = new TerraformStack(app, 'shop');
    const management = { user: 'admin', password: Secret.fromVariable(stack, 'password') };
    declare(
      RabbitMqCluster.fromAttributes(stack, 'mq', {
        nodes: ['10.0.0.11'],
        version: RabbitMqVersion.V4_3,
        management,
      }),
    );
    return stack;
  });
  const { definitions } = readAgentRequest(directory, 'declarations') as { readonly definitions: string };
  return JSON.parse(definitions) as DefinitionsDocument;
}

/** Runs the deploys on one stub broker, and lists the queues, exchanges and vhosts that they delete. */
async function listDeleted(
  ...deploys: readonly [stack: string, document: DefinitionsDocument, planned?: StackRecord[]][]
): Promise<string[]> {
  const parameters = new Map<string, object>();
  const deleted = new Set<string>();
  const ask: ApiCaller = ({ method, path, body }) => {
    if (method === 'PUT') parameters.set(path.join(), { name: path[1], ...body });
    if (method === 'DELETE') deleted.add(path.join(' '));
    return Promise.resolve([...parameters.values()]);
  };
  for (const [stack, document, planned = []] of deploys) {
    const objects = await ManagedObjects.of(
      ask,
      { owner: stack, recordKey: '', stack, user: 'admin', planned },
      document,
    );
    await objects?.open(IO);
    await objects?.close();
  }
  return [...deleted].filter((path) => /^(?:queues|exchanges|vhosts) /.test(path));
}

it.each([
  ['addQueue', 'queues / temporary'],
  ['addExchange', 'exchanges / temporary'],
  ['addVhost', 'vhosts temporary'],
  ['addApplication', 'vhosts temporary'],
] as const)("removing %s from the code deletes only with removalPolicy 'delete'", async (add, path) => {
  const document = synthesise((cluster) => {
    cluster[add]('usual');
    cluster[add]('retained', { removalPolicy: 'retain' });
    cluster[add]('temporary', DELETE);
  });
  expect(await listDeleted(['shop', document], ['shop', document])).toEqual([]);
  expect(await listDeleted(['shop', document], ['shop', NOTHING])).toEqual([path]);
});

it('a queue stays if its policy was withdrawn, or if another stack has it', async () => {
  const deleting = synthesise((cluster) => cluster.addQueue('jobs', DELETE));
  const retaining = synthesise((cluster) => cluster.addQueue('jobs'));
  expect(await listDeleted(['shop', deleting], ['shop', retaining], ['shop', NOTHING])).toEqual([]);
  expect(await listDeleted(['shop', deleting], ['other', deleting], ['shop', NOTHING])).toEqual([]);
  expect(await listDeleted(['shop', deleting], ['other', NOTHING])).toEqual([]);
});

it('a vhost stays for a stack that has a queue in it in the code, even if that stack is never deployed', async () => {
  const deleting = synthesise((cluster) => cluster.addVhost('sales', DELETE));
  const planned = [{ stack: 'other', who: 'other', entries: [{ path: ['queues', 'sales', 'jobs'] }] }];
  expect(await listDeleted(['shop', deleting], ['shop', NOTHING, planned], ['shop', NOTHING])).toEqual([]);
});
