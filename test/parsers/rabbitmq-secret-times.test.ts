// Declares passwords from the states of different times on a real broker, in both ways of another stack.
import { SecretTimes } from '../../lib/core/model/secrets/secret-times';
import { DefinitionsBuilder } from '../../lib/rabbitmq/declarations/definitions-builder';
import { managedDeclarations } from '../../lib/rabbitmq/existing/managed-declarations';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { ADMINISTRATOR } from './rabbitmq-broker';
import { broker, deploy, listRecords, run, startBroker } from './rabbitmq-stacks';

const day = (number: number): string => `2026-03-0${number}T08:00:00Z`;
const HELD = { key: { generated: day(2), shop: day(4) } };

function define(name: string, password: string, times?: SecretTimes): object {
  const builder = new DefinitionsBuilder(RabbitMqVersion.V4_3, { nodes: 1 });
  const { document } = managedDeclarations(builder, ADMINISTRATOR.name, new Set(['/']));
  return {
    ...document,
    users: [{ name, password, tags: [] }],
    ...(times && { secretTimes: JSON.stringify(times) }),
  };
}

beforeAll(() => startBroker('4.3'));
afterAll(() => broker.remove());

describe.each(['app', 'api'] as const)('the stack %s', (stack) => {
  it.each<[string, SecretTimes]>([
    ['without times', { key: null }],
    ['before the value', { key: { generated: day(1) } }],
    ['before a rotation of one user', { key: { generated: day(2), other: day(5) } }],
  ])('refuses a state from %s', async (_, times) => {
    await deploy(stack, define(stack, 'current', HELD));
    await expect(deploy(stack, define(stack, 'leaked', times))).rejects.toThrow(
      'has an older value of key than',
    );
    expect(await run('rabbitmqctl', 'authenticate_user', stack, 'current')).toContain('Success');
  });

  it('accepts a rotation, and keeps no record without a generated secret', async () => {
    await deploy(stack, define(stack, 'rotated', { key: { generated: day(6) } }));
    expect(await run('rabbitmqctl', 'authenticate_user', stack, 'rotated')).toContain('Success');
    await deploy(stack, define(stack, 'given'));
    expect(await listRecords(`times_${stack}`)).toEqual([]);
  });
});
