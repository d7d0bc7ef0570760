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
