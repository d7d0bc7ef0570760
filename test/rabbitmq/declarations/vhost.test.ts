import { DefinitionsBuilder } from '../../../lib/rabbitmq/declarations/definitions-builder';
import { VhostOptions } from '../../../lib/rabbitmq/declarations/vhost';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { ADMINISTRATOR, builder } from './topologies';

describe('vhosts', () => {
  const vhost =
    (name: string, options: VhostOptions = {}) =>
    () => {
      const definitions = builder();
      definitions.addVhost(name, options);
      return definitions.toDocument(ADMINISTRATOR).vhosts[1];
    };

  it('have a description, tags and a default type of queue where all brokers look for them', () => {
    const texts = { description: 'all of it', tags: ['a', 'b'] };
    expect(vhost('v', { ...texts, defaultQueueType: 'quorum' })()).toEqual({
      name: 'v',
      ...texts,
      metadata: { ...texts, default_queue_type: 'quorum' },
    });
  });

  it.each(['', 'a\tb', 'x'.repeat(256), '@@secret:x@@'])('are not named %j', (name) => {
    expect(vhost(name)).toThrow(`orders: vhost ${JSON.stringify(name)}: `);
  });

  it('reject strings and types that no broker takes', () => {
    expect(vhost('v', { description: '订'.repeat(3333) })).not.toThrow();
    expect(vhost('v', { description: '订'.repeat(3334) })).toThrow('at most 10000 bytes');
    expect(vhost('v', { description: 'a\nb' })).toThrow('description must not contain control characters');
    expect(vhost('v', { tags: [''] })).toThrow('tag must be a non-empty string');
    expect(vhost('v', { tags: ['a,b'] })).toThrow('tag must not contain a comma, got "a,b"');
    expect(vhost('v', { defaultQueueType: 'lazy' as never })).toThrow(
      'defaultQueueType must be one of quorum, classic, stream, got "lazy"',
    );
  });
});

it.each([
  ['3.10', [], 'quorum'],
  ['3.10', ['default_queue_type = classic'], 'classic'],
  ['4.3', [], 'quorum'],
  ['4.3', ['default_queue_type = classic'], 'classic'],
])(
  'a vhost of RabbitMQ %s with %j names the default type %s, for clients that declare none',
  (series, extraLines, type) => {
    const builder = new DefinitionsBuilder(RabbitMqVersion.of(series), { nodes: 1, extraLines });
    builder.addVhost('logs', { defaultQueueType: 'stream' });
    const { vhosts } = builder.toDocument({ name: 'administrator', passwordSecretName: 'password' });
    expect(vhosts.map(({ metadata }) => metadata.default_queue_type)).toEqual([type, 'stream']);
  },
);

it('a vhost with a mirroring policy gives its clients classic queues, which alone are mirrored', () => {
  const builder = new DefinitionsBuilder(RabbitMqVersion.V3_13, { nodes: 3 });
  builder.addVhost('old');
  builder.addPolicy('ha', { vhost: 'old', pattern: '.*', definition: { 'ha-mode': 'all' } });
  const { vhosts } = builder.toDocument({ name: 'administrator', passwordSecretName: 'password' });
  expect(vhosts.map(({ metadata }) => metadata.default_queue_type)).toEqual(['quorum', 'classic']);
});
