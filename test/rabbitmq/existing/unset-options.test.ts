import { assertNoOmissions } from '../../../lib/rabbitmq/agent/unset-options';
import {
  DefinitionsDocument,
  DefinitionValues,
  PolicyDefinition,
} from '../../../lib/rabbitmq/config/definitions';

const policy = (
  name: string,
  definition: DefinitionValues,
  priority = 0,
  pattern = '^jobs$',
): PolicyDefinition => ({
  vhost: '/',
  name,
  pattern,
  definition,
  priority,
  'apply-to': 'queues',
});

/** Declares `declared` on a broker that has the quorum queue `jobs` and the policies `live`. */
function declare(
  live: readonly PolicyDefinition[],
  declared: PolicyDefinition,
  queues: readonly object[] = [],
): Promise<void> {
  const answers: Readonly<Record<string, unknown>> = {
    overview: { rabbitmq_version: '4.3.6' },
    queues: [{ vhost: '/', name: 'jobs', type: 'quorum', policy: live[0]?.name }],
    policies: live,
  };
  const document = { policies: [declared], queues } as unknown as DefinitionsDocument;
  return assertNoOmissions(document, ({ path }) => Promise.resolve(answers[path[0] ?? '']));
}

const BOUNDED = { 'max-length': 5 };

it.each([
  [{ overflow: 'reject-publish' }, `'overflow': "reject-publish"`],
  [{ 'dead-letter-exchange': 'dead' }, `'dead-letter-exchange': "dead"`],
  [{ 'delivery-limit': -1 }, `'delivery-limit': -1`],
])('rejects unsetting %j, by the same policy or by another', async (kept, line) => {
  const live = [policy('old', { ...BOUNDED, ...kept }, 0, '\\Ajobs')];
  await expect(declare(live, policy('old', BOUNDED))).rejects.toThrow(`add ${line} to policy old`);
  await expect(declare(live, policy('new', BOUNDED, 1))).rejects.toThrow(`add ${line} to policy new`);
});

it('accepts unsetting the delivery limit of a declared queue, which then gets a generated policy', async () => {
  const live = [policy('old', { ...BOUNDED, 'delivery-limit': -1 })];
  await expect(
    declare(live, policy('old', BOUNDED), [{ vhost: '/', name: 'jobs' }]),
  ).resolves.toBeUndefined();
});

it('rejects a change that exposes a queue to undeclared limits', async () => {
  const live = [policy('long', { 'message-ttl': 9000 }, 5), policy('brief', { 'message-ttl': 1 }, 1)];
  await expect(declare(live, policy('long', { 'message-ttl': 9000 }))).rejects.toThrow(
    `queue "jobs" in vhost "/" would get 'message-ttl': 1 from policy brief`,
  );
});

it('accepts explicit values, and changes that keep messages longer', async () => {
  const live = [policy('old', { 'max-length': 9, overflow: 'reject-publish', 'delivery-limit': 3 })];
  await expect(declare(live, policy('old', { ...BOUNDED, overflow: 'drop-head' }))).resolves.toBeUndefined();
  await expect(declare(live, policy('old', { 'message-ttl': 1 }))).resolves.toBeUndefined();
});
