import { KafkaTopicAlarm, Peer } from '../../lib';
import { seriesOf } from '../../lib/core/model/product/promql';
import { made } from './cluster-fixture';

const SCRAPER = Peer.ipv4('172.29.0.9');

describe('a watched Kafka cluster', () => {
  it('loads the JMX exporter into the server process only, on a port for each role', () => {
    const { cluster, service } = made();
    const entryPoint = (role: string): string =>
      service('kafka-1', role).scripts.find(({ name }) => name === 'kafka-entrypoint')?.text ?? '';
    expect(JSON.stringify({ ...service('kafka-1', 'broker'), scripts: [] })).not.toMatch(
      /jmx|JAVA_AGENT|kafka-report/,
    );
    const [group] = cluster.exposeMetrics(SCRAPER);

    for (const [role, port] of Object.entries({ broker: 9404, controller: 9405 })) {
      const { environment, imageNeeds = {} } = service('kafka-1', role);
      expect(environment['JAVA_AGENT']).toContain(`jmx-exporter.jar=${cluster.nodes[0]?.address}:${port}:`);
      expect(entryPoint(role)).toContain(`"$JAVA_AGENT"} -cp '/opt/kafka/lib/*' kafka.Kafka `);
      expect(Object.keys(imageNeeds)).toContain('the JMX exporter /opt/kafka/agents/jmx-exporter.jar');
      expect(
        group?.metrics().endpoints.filter((each) => each.service === role && each.port === port),
      ).toHaveLength(3);
    }
  });

  it('includes its dedicated controllers, under its own name', () => {
    const { cluster, service } = made({ dedicatedControllers: {} });
    const groups = cluster.exposeMetrics(SCRAPER).map(({ metrics }) => metrics());
    expect(
      groups.map(({ cluster: name, product, endpoints }) => [
        name,
        product,
        ...endpoints.map((each) => each.host.name),
      ]),
    ).toEqual([
      ['kafka', 'kafka', 'kafka-1', 'kafka-2', 'kafka-3'],
      ['kafka', 'kafka', 'kafka-controller-1', 'kafka-controller-2', 'kafka-controller-3'],
    ]);
    expect(service('kafka-controller-1', 'controller').environment['JAVA_AGENT']).toContain(':9405:');
  });

  it('has thresholds in its rules, and not on its hosts', () => {
    const [one, other] = [100, 200].map((consumerLag) => {
      const { cluster, hosts } = made();
      const [group] = cluster.exposeMetrics(SCRAPER);
      cluster.addTopic('orders', { alarm: { consumerLag } });
      const files = hosts().flatMap(({ services }) => services.flatMap((each) => each.files));
      return {
        files,
        rule: group
          ?.metrics()
          .alerts(seriesOf('kafka'), [])
          .find(({ name }) => name === 'ConsumerLag')?.expression,
      };
    });
    expect(one?.files).toEqual(other?.files);
    expect(other?.rule).toMatch(/topic=~"orders"\}\) >= 200$/);
  });

  it.each([
    [{ consumerLag: 0 }, 'alarm.consumerLag must be a whole number of at least 1, got 0'],
    [{ consumerlag: 5 }, 'consumerLag'],
  ])('rejects the alarm %j', (alarm, message) => {
    expect(() => made().cluster.addTopic('orders', { alarm: alarm as KafkaTopicAlarm })).toThrow(message);
  });
});

it("gives Kafka's servers a JSON log, in which a deploy finds the cause of a failure", () => {
  const { file, service } = made({ logFormat: 'json' });
  for (const role of ['broker', 'controller']) {
    expect(file('kafka-1', role, 'log4j2.properties')).toContain('"message":"%enc{%m}{JSON}"');
    expect(service('kafka-1', role).operations.failures?.[0]?.pattern).toContain('"exception"');
  }
});
