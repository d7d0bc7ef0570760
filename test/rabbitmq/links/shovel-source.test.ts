import { Secret } from '../../../lib/core/secret';
import { LinkEndpoint } from '../../../lib/rabbitmq/links/link-endpoint';
import { definitions, delivered, sites } from './linked-clusters';

it.each([
  ['addShovel', 'shovel.north.s'],
  ['addStaticShovel', 'static-shovel.north.s'],
] as const)(
  '%s gives an exchange of another cluster a durable queue, which the link may read',
  (add, name) => {
    const of = sites();
    const endpoint = LinkEndpoint.cluster(of.south, { user: 'link' });
    of.north[add]('s', { source: { endpoint, exchange: 'amq.topic' }, destination: { queue: 'orders' } });
    const { queues, bindings, permissions } = definitions(of, 'south-1');
    expect(queues.at(-1)).toMatchObject({ name, durable: true, arguments: { 'x-queue-type': 'quorum' } });
    expect(bindings).toMatchObject([{ source: 'amq.topic', destination: name }]);
    expect(name).toMatch(new RegExp(permissions.find(({ user }) => user === 'link')?.read ?? '^$'));
    expect(Object.values(delivered(of, 'north-1')).join('')).toContain(`"${name}"`);
  },
);

it('rejects a source exchange for which it cannot declare a queue', () => {
  const of = sites();
  const password = Secret.generate(of.stack, 'elsewhere');
  const from =
    (name: string, endpoint: LinkEndpoint, exchange = 'amq.topic') =>
    () =>
      of.north.addShovel(name, { source: { endpoint, exchange }, destination: { queue: 'orders' } });
  expect(from('a', LinkEndpoint.address('mq.example.com', { user: 'app', password }))).toThrow(
    'bind a durable queue to it there',
  );
  expect(from('b', LinkEndpoint.local(), 'later')).toThrow('call addExchange there first');
  expect(from('c', LinkEndpoint.cluster(of.south, { user: 'later' }))).toThrow(
    'declare it before the shovel',
  );
});
