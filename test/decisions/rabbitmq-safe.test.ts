import { Call } from '../../lib/rabbitmq/agent/management-api';
import { applySafePolicies } from '../../lib/rabbitmq/agent/safe-policies';
import {
  DefinitionsDocument,
  DefinitionValues,
  PolicyDefinition,
} from '../../lib/rabbitmq/config/definitions';
import { argumentsOf, SAFE_CASES } from './rabbitmq-safe-cases';

const UNLIMITED = { 'delivery-limit': -1 };

const policy = (definition: DefinitionValues): PolicyDefinition => ({
  vhost: '/',
  name: 'own',
  pattern: '^q',
  'apply-to': 'queues',
  priority: 7,
  definition,
});

/** A management API that stores policies, and has the queues `q` and `other`. */
class Api {
  public readonly policies = new Map<string, object>();

  public constructor(private readonly release = '4.3.6') {}

  public declare(queues: Record<string, DefinitionValues>, policies: readonly PolicyDefinition[] = []) {
    const declared = Object.entries(queues).map(([name, values]) => ({
      vhost: '/',
      name,
      arguments: values,
    }));
    const document = { vhosts: [], queues: declared, policies } as unknown as DefinitionsDocument;
    return applySafePolicies(document, (call) => Promise.resolve(this.answer(call)));
  }

  private answer({ method, path: [kind, , name = ''], body }: Call): unknown {
    if (method === 'PUT') return this.policies.set(name, { ...body, vhost: '/', name });
    if (method === 'DELETE') return this.policies.delete(name);
    if (kind === 'overview') return { rabbitmq_version: this.release };
    if (kind === 'queues') return [{ name: 'q' }, { name: 'other' }];
    return kind === 'policies' ? [...this.policies.values()] : [];
  }
}

describe('on existing brokers', () => {
  const QUORUM = { 'x-queue-type': 'quorum' };

  it.each(Object.entries(SAFE_CASES))('%s', async (_, row) => {
    const api = new Api();
    await api.declare({ q: argumentsOf(row) }, row.policy === undefined ? [] : [policy(row.policy)]);
    const hasLimit = row.type !== undefined || 'delivery-limit' in { ...row.given, ...row.policy };
    const added = { ...(hasLimit ? {} : UNLIMITED), ...row.declared };
    const priority = row.policy === undefined ? -(2 ** 31) : 8;
    const expected = { pattern: '^q$', priority, definition: { ...row.policy, ...added } };
    expect([...api.policies.values()]).toEqual(
      Object.keys(added).length === 0 ? [] : [expect.objectContaining(expected)],
    );
  });

  it('RabbitMQ 3 gets no negative limit, which it would take for one that is reached', async () => {
    const api = new Api('3.13.7');
    await api.declare({ q: QUORUM });
    expect(api.policies.size).toBe(0);
  });

  it('an undeclared queue keeps its policy for as long as it exists', async () => {
    const api = new Api();
    await api.declare({ gone: QUORUM, other: QUORUM, q: QUORUM });
    await api.declare({ q: { ...QUORUM, 'x-delivery-limit': 3 } });
    expect([...api.policies.values()]).toMatchObject([{ pattern: '^other$', definition: UNLIMITED }]);
  });

  it('a policy that is not declared is not hidden', async () => {
    const api = new Api();
    api.policies.set('own', policy({ expires: 9 }));
    expect(await api.declare({ q: QUORUM })).toEqual([
      expect.stringContaining('{"delivery-limit":-1} to policy own'),
    ]);
    expect([...api.policies.keys()]).toEqual(['own']);
  });

  it('that this library runs, nothing is added', async () => {
    const api = new Api();
    api.policies.set('theirs', { ...policy({ expires: 9 }), name: 'cdktf-brokers.declared.0' });
    await api.declare({ other: QUORUM });
    expect([...api.policies.keys()]).toEqual(['theirs']);
  });
});
