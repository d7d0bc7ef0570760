// Deploys limits and operator policies to a real broker in each of the three ways.
import { DefinitionsBuilder } from '../../lib/rabbitmq/declarations/definitions-builder';
import { UserLimits, VhostLimits } from '../../lib/rabbitmq/declarations/limits';
import { operatorPolicyParameter } from '../../lib/rabbitmq/declarations/operator-policy';
import { managedDeclarations } from '../../lib/rabbitmq/existing/managed-declarations';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { ADMINISTRATOR } from './rabbitmq-broker';
import { broker, call, clearRecords, deploy, findDrift, STACKS, startBroker } from './rabbitmq-stacks';

interface Team {
  readonly vhost?: VhostLimits;
  readonly user?: UserLimits;
  readonly queues?: readonly string[];
  readonly cap?: Record<string, number>;
}

function define(name: string, { vhost = {}, user = {}, queues = [], cap }: Team): object {
  const builder = new DefinitionsBuilder(RabbitMqVersion.V4_3, { nodes: 1 });
  builder.addVhost(name, { limits: vhost });
  builder.addUser(name, { passwordless: true, limits: user, permissions: [{ vhost: name, read: '.*' }] });
  for (const queue of queues) builder.addQueue(queue, { vhost: name });
  if (cap !== undefined) {
    const options = { vhost: name, pattern: '^', definition: cap };
    builder.parameters.keep(operatorPolicyParameter('cap', builder.host(), 'cap', options), []);
  }
  const { document } = managedDeclarations(builder, ADMINISTRATOR.name, new Set(['/']));
  const all = { user: ADMINISTRATOR.name, vhost: name, configure: '.*', write: '.*', read: '.*' };
  return { ...document, permissions: [...document.permissions, all] };
}

const readLimits = async (path: string): Promise<unknown> => (await call('GET', path))[0]?.['value'] ?? {};

beforeAll(() => startBroker('4.3'));
afterAll(() => broker.remove());

describe.each(STACKS)('the stack %s', (stack) => {
  const name = `team-${stack}`;
  const team = { vhost: { maxConnections: 7, maxQueues: 1 }, user: { maxChannels: 5 }, queues: ['jobs'] };
  const createQueue = (queue: string, type: string) =>
    broker.api(
      'PUT',
      `queues/${name}/${queue}`,
      JSON.stringify({ durable: true, arguments: { 'x-queue-type': type } }),
    );
  const expectEffective = (queue: string, expected: object) =>
    expect
      .poll(() => call('GET', `queues/${name}/${queue}`), { timeout: 60_000, interval: 500 })
      .toHaveProperty('effective_policy_definition', expected);

  beforeAll(() => clearRecords());

  it('sets limits, which the broker enforces', async () => {
    await deploy(stack, define(name, team));
    expect(await readLimits(`vhost-limits/${name}`)).toEqual({ 'max-connections': 7, 'max-queues': 1 });
    expect(await readLimits(`user-limits/${name}`)).toEqual({ 'max-channels': 5 });
    expect((await createQueue('more', 'classic')).status).toBeGreaterThan(399);
    expect(await findDrift(stack, define(name, team))).toMatchObject({ revertible: [], kept: [] });
  });

  it('reports limits that were changed by hand, and repairs them', async () => {
    await call('PUT', `vhost-limits/${name}/max-connections`, { value: 9 });
    await call('DELETE', `user-limits/${name}/max-channels`);
    expect((await findDrift(stack, define(name, team))).revertible).toHaveLength(2);
    await deploy(stack, define(name, team), 'repair');
    expect((await findDrift(stack, define(name, team))).revertible).toEqual([]);
  });

  it('raises a limit and uses it in one deploy', async () => {
    await deploy(stack, define(name, { ...team, vhost: { maxQueues: 2 }, queues: ['jobs', 'mail'] }));
    expect(await call('GET', `queues/${name}`)).toHaveLength(2);
    expect(await readLimits(`vhost-limits/${name}`)).toEqual({ 'max-queues': 2 });
  });

  it('removes limits that were removed from the code, before it declares more queues', async () => {
    await deploy(stack, define(name, { queues: ['jobs', 'mail', 'third'] }));
    expect(await call('GET', `queues/${name}`)).toHaveLength(3);
    expect([await readLimits(`vhost-limits/${name}`), await readLimits(`user-limits/${name}`)]).toEqual([
      {},
      {},
    ]);
  });

  it("caps clients' queues without dropping messages, until the operator policy is removed", async () => {
    for (const type of ['quorum', 'classic']) await createQueue(type, type);
    await deploy(stack, define(name, { cap: { 'max-length': 30 } }));
    const capped = { 'max-length': 30, overflow: 'reject-publish' };
    await expectEffective('quorum', { ...capped, 'delivery-limit': -1 });
    await expectEffective('classic', capped);
    await deploy(stack, define(name, {}));
    await expectEffective('quorum', { 'delivery-limit': -1 });
  });
});
