import { Peer } from '../../lib';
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
