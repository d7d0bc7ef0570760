import { clientTexts } from '../../lib/kafka/client-properties';

describe.each(['SASL_PLAINTEXT', 'SASL_SSL'])("Spring's properties for %s", (protocol) => {
  const { java = {}, spring = {} } = clientTexts(protocol);

  it('authenticate every client, and make producers wait for all in-sync replicas', () => {
    expect(spring).toMatchObject({
      'spring.kafka.bootstrap-servers': '{endpoints}',
      'spring.kafka.security.protocol': protocol,
      'spring.kafka.properties.sasl.mechanism': 'SCRAM-SHA-512',
      'spring.kafka.properties.sasl.jaas.config': expect.stringContaining('"{password:quoted}"') as string,
      'spring.kafka.producer.acks': 'all',
      'spring.kafka.producer.properties.enable.idempotence': 'true',
    });
  });

  it("have all values of the Java client's", () => {
    expect(Object.values(spring)).toEqual(Object.values(java));
  });
});

it.each([
  ['java', 'auto.offset.reset', 'isolation.level'],
  ['librdkafka', 'auto.offset.reset', 'isolation.level'],
  ['env', 'KAFKA_AUTO_OFFSET_RESET', 'KAFKA_ISOLATION_LEVEL'],
  ['spring', 'spring.kafka.consumer.auto-offset-reset', 'spring.kafka.consumer.isolation-level'],
])('starts consumers at the earliest committed record in the format %s', (format, reset, isolation) => {
  const consumer = { [reset]: 'earliest', [isolation]: 'read_committed' };
  expect(clientTexts('SASL_PLAINTEXT')).toMatchObject({ [format]: consumer });
});
