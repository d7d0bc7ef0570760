import { ManagedObjects } from '../../lib/rabbitmq/agent/managed-objects';
import { ApiCaller } from '../../lib/rabbitmq/agent/management-api';
import { DefinitionsDocument } from '../../lib/rabbitmq/config/definitions';
import { documentOf, oneNode } from '../rabbitmq/handles/declared';

function renderWith(options: { readonly removalPolicy?: 'retain' | 'delete' }): DefinitionsDocument {
  const cluster = oneNode();
  const vhost = cluster.addVhost('shop', options);
  vhost.addQueue('jobs', options);
  vhost.addExchange('events', { type: 'topic', ...options });
  return documentOf(cluster);
}

const NOTHING = documentOf(oneNode());
const UNSET = renderWith({});
const RETAIN = renderWith({ removalPolicy: 'retain' });
const DELETE = renderWith({ removalPolicy: 'delete' });

// rabbitmq-removal-cases.ts shows what a node does with these definitions.
describe('the definitions of a node', () => {
  const listPolicies = ({ vhosts, queues, exchanges }: DefinitionsDocument): string[] =>
    [...vhosts, ...queues, ...exchanges].flatMap((item) =>
      'removalPolicy' in item ? `${item.removalPolicy} ${item.name}` : [],
    );

  it.each([
    ['no removal policy by default', UNSET, []],
    ['none with retain', RETAIN, []],
    ['one for each object with delete', DELETE, ['delete shop', 'delete jobs', 'delete events']],
  ])('have %s', (_, document, policies) => {
    expect(listPolicies(document)).toEqual(policies);
  });

  it("have an application's removal policy on its vhost", () => {
    const cluster = oneNode();
    cluster.addApplication('shop', { removalPolicy: 'delete' });
    cluster.addApplication('mail');
    expect(listPolicies(documentOf(cluster))).toEqual(['delete shop']);
  });
});

/** Deploys the definitions of each stack in turn to a fake management API. Resolves to the deleted paths. */
async function deploy(
  steps: readonly Readonly<Record<string, DefinitionsDocument>>[],
  parameters = new Map<string | undefined, object>(),
): Promise<string[]> {
  const deleted = new Set<string>();
  const ask: ApiCaller = ({ method, path, body }) => {
    if (method === 'PUT') parameters.set(path[1], { name: path[1], ...body });
    if (method === 'DELETE') deleted.add(path.join('/'));
    return Promise.resolve([...parameters.values()]);
  };
  for (const [stack, document] of steps.flatMap((step) => Object.entries(step))) {
    const owner = { owner: stack, recordKey: '', stack, user: document.users[0]?.name ?? '', planned: [] };
    await (await ManagedObjects.of(ask, owner, document))?.close();
  }
  return [...deleted];
}

describe('data on an existing RabbitMQ cluster', () => {
  it.each<[string, Record<string, DefinitionsDocument>[], string[]]>([
    ['is kept by default', [{ a: UNSET }, { a: NOTHING }], []],
    ['is kept with retain', [{ a: RETAIN }, { a: NOTHING }], []],
    [
      'is deleted with delete',
      [{ a: DELETE }, { a: NOTHING }],
      ['queues/shop/jobs', 'exchanges/shop/events', 'vhosts/shop'],
    ],
    ['is kept while it is declared', [{ a: DELETE }, { a: DELETE }], []],
    ['is kept once delete is reverted', [{ a: DELETE }, { a: UNSET }, { a: NOTHING }], []],
    ['is kept for another stack', [{ a: DELETE, b: UNSET }, { a: NOTHING }], []],
    ['is not deleted by another stack', [{ a: DELETE, b: NOTHING }], []],
  ])('%s', async (_, steps, deleted) => {
    expect(await deploy(steps)).toEqual(deleted);
  });

  it.each(['cdktf_brokers_managed_b', 'cdktf_brokers_declared'])(
    'is kept if %s is unreadable',
    async (name) => {
      const parameters = new Map([[name, { name, value: '?' }]]);
      await expect(deploy([{ a: DELETE }, { a: NOTHING }], parameters)).rejects.toThrow(
        '"jobs" is not deleted',
      );
    },
  );
});
