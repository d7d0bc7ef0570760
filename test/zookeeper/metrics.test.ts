import { Peer, ZooKeeperVersion } from '../../lib';
import { made } from './ensemble-fixture';

const SCRAPER = Peer.ipv4('172.29.0.9');

describe('a watched ensemble', () => {
  it('turns the provider on, and needs it in its image', () => {
    const { ensemble, file, services } = made();
    expect(JSON.stringify(services()[0]?.files)).not.toContain('metricsProvider');
    const [group] = ensemble.exposeMetrics(SCRAPER);
    expect(file('zoo.cfg')).toMatch(/^metricsProvider\.className=.*\.PrometheusMetricsProvider$/m);
    expect(Object.keys({ ...services()[0]?.imageNeeds }).join()).toContain('zookeeper-prometheus-metrics');
    expect(group?.metrics().endpoints.map(({ port }) => port)).toEqual([7000, 7000, 7000]);
  });

  it('keeps the settings of the provider that agree', () => {
    const settings = { 'metricsProvider.httpPort': 7000, 'metricsProvider.maxQueueSize': 5 };
    const { ensemble, file } = made({ settings });
    ensemble.exposeMetrics(SCRAPER);
    expect(file('zoo.cfg').match(/(?:httpPort|maxQueueSize)=.*/g)).toEqual([
      'httpPort=7000',
      'maxQueueSize=5',
    ]);
  });

  it.each([
    [ZooKeeperVersion.V3_9, ['commit_count', 'connection_rejected', 'jvm_memory_pool_bytes_used'], true],
    [
      ZooKeeperVersion.V3_10,
      ['commit_count_total', 'connection_rejected_total', 'jvm_memory_pool_used_bytes'],
      false,
    ],
  ])('reads the metrics of %s by their names, and keeps them', (version, names, hasQueue) => {
    const { ensemble, file } = made({ version });
    const metrics = ensemble.exposeMetrics(SCRAPER)[0]?.metrics();
    const read = new Set<string>();
    const series = (name: string): string => {
      read.add(name);
      return name;
    };
    metrics?.alerts(series);
    metrics?.panels(series);
    expect([...read]).toEqual(expect.arrayContaining(names));
    const kept = new RegExp(`^(?:${metrics?.endpoints[0]?.keep?.join('|')})$`);
    expect([...read].filter((name) => !kept.test(name))).toEqual(['up']);
    expect(file('zoo.cfg').includes('metricsProvider.maxQueueSize=10000')).toBe(hasQueue);
  });

  it('rejects another port', () => {
    const { ensemble } = made({ settings: { 'metricsProvider.httpPort': 7070 } });
    expect(() => ensemble.exposeMetrics(SCRAPER)).toThrow(/httpPort=7070.*: delete this line, watch sets it/);
  });
});

it('gives members a JSON log, and keeps the file of errors that their scripts read', () => {
  const { file, services } = made({ logFormat: 'json' });
  expect(file('logback.xml').match(/(?<=<pattern>).{7}/g)).toEqual(['{"time"', '[%d] %m']);
  expect(services()[0]?.operations.failures?.[0]?.pattern).toContain('"exception"');
});
