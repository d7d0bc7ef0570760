import { Peer, RocketMqCluster } from '../../lib';
import { GroupMetrics } from '../../lib/core/model/product/metrics';
import { seriesOf } from '../../lib/core/model/product/promql';
import { LOGBACK_PATH } from '../../lib/rocketmq/config/logback-xml';
import { brokerLines, clusterOf, deliveredTo, fileOf, proxySettings } from './cluster-fixture';

function watch(cluster: RocketMqCluster): () => GroupMetrics {
  const [group] = cluster.exposeMetrics(Peer.ipv4('172.29.0.9'));
  return () => group?.metrics() as GroupMetrics;
}

function pagesOf({ endpoints }: GroupMetrics, name: string): readonly string[] {
  return endpoints.filter(({ host }) => host.name === name).map(({ service, port }) => `${service} ${port}`);
}

describe('a watched RocketMQ cluster', () => {
  it('opens the metrics endpoints of brokers, proxies and controllers, whatever metrics says', () => {
    const cluster = clusterOf({ metrics: false });
    expect(pagesOf(watch(cluster)(), 'mq-2')).toEqual([
      'name-server 5558',
      'broker-a 10913',
      'broker-b 10923',
      'proxy 5557',
    ]);
    expect(fileOf(cluster, 'name-server', 'name-server.conf')).toContain('metricsPromExporterPort=5558');
    expect(brokerLines(cluster)).toContain('metricsPromExporterPort=10913');
    expect(proxySettings(cluster)).toMatchObject({ metricsPromExporterPort: 5557 });
  });

  it('asks no name server without a controller, and has no alert for controllers', () => {
    const metrics = watch(clusterOf({ hosts: 2, groups: 1, replication: 'sync' }))();
    expect(pagesOf(metrics, 'mq-1')).toEqual(['broker-a 10913', 'proxy 5557']);
    expect(metrics.alerts(seriesOf('mq'), []).map(({ name, role }) => [name, role])).toEqual([
      ['TooFewServers', 'outage'],
      ['NoWritableBrokerGroup', 'outage'],
      ['BrokerGroupWithoutMaster', 'impact'],
      ['InSyncSetShrunk', 'consequence'],
      ['WritesStopped', 'impact'],
      ['ConsumersStopped', undefined],
      ['UnreadMessagesExpiring', undefined],
    ]);
  });

  it('has thresholds in its rules, and not on its hosts', () => {
    const cluster = clusterOf();
    const metrics = watch(cluster);
    cluster.addConsumerGroup('billing', { alarm: { deadLetters: 7 } });
    expect(metrics().alerts(seriesOf('mq'), []).at(-1)?.expression).toMatch(/"billing"\}\)\) >= 7$/);
    const declared: unknown = JSON.parse(fileOf(cluster, 'name-server', 'declared.json') ?? '');
    expect(declared).toHaveProperty('consumerGroups', [{ name: 'billing' }]);
  });

  it('rejects a threshold of 0, and another exporter', () => {
    expect(() => clusterOf().addConsumerGroup('billing', { alarm: { deadLetters: 0 } })).toThrow(
      'alarm.deadLetters must be a whole number of at least 1, got 0',
    );
    expect(() => watch(clusterOf({ settings: { metricsExporterType: 'LOG' } }))).toThrow(
      /metricsExporterType=LOG.*: delete this line, metrics and watch set it/,
    );
  });
});

it('leaves the controllers as they are with metrics alone', () => {
  expect(fileOf(clusterOf({ metrics: true }), 'name-server', 'name-server.conf')).not.toContain('metrics');
});

it("sends the logs of RocketMQ's servers to their output as JSON, and only then", () => {
  const cluster = clusterOf({ logFormat: 'json' });
  for (const service of ['name-server', 'broker-a', 'proxy'])
    expect(deliveredTo(cluster, service, LOGBACK_PATH)).toContain('<pattern>{"time"');
  expect(deliveredTo(clusterOf(), 'proxy', LOGBACK_PATH)).toBeUndefined();
});
