import { declareShop } from '../../examples/clients/topology';
import { DefinitionsDocument } from '../../lib/rabbitmq/config/definitions';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { documentOf, oneNode } from '../rabbitmq/handles/declared';

function shop(version: RabbitMqVersion): DefinitionsDocument {
  const cluster = oneNode({ version, hosts: 3 });
  declareShop(cluster);
  return documentOf(cluster);
}

const { V3_10, V3_11, V3_12, V4_0, V4_3 } = RabbitMqVersion;

describe("the clients' topology", () => {
  it.each([V3_10, V3_12, V4_0, V4_3])('is accepted by RabbitMQ %s', (version) => {
    expect(shop(version).queues.length).toBeGreaterThan(0);
  });

  it('has a lazy queue where queues can be lazy', () => {
    const archive = (version: RabbitMqVersion): unknown =>
      shop(version).queues.find(({ name }) => name === 'shop.archive')?.arguments;
    expect(archive(V3_11)).toEqual({ 'x-queue-type': 'classic', 'x-queue-mode': 'lazy' });
    expect(archive(V4_0)).toEqual({ 'x-queue-type': 'classic' });
  });

  it('dead-letters nothing that could get lost on the way', () => {
    const sources = shop(V4_3).queues.filter(
      ({ arguments: values }) => values['x-dead-letter-exchange'] !== undefined,
    );
    expect(sources.length).toBeGreaterThan(0);
    for (const { arguments: values } of sources) {
      expect(values['x-queue-type']).toBe('quorum');
      expect([values['x-dead-letter-strategy'], values['x-overflow']]).toEqual([undefined, undefined]);
    }
  });
});
