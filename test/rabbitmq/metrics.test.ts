import { Peer, RabbitMqCluster, RabbitMqClusterProps } from '../../lib';
import { GroupMetrics } from '../../lib/core/model/product/metrics';
import { seriesOf } from '../../lib/core/model/product/promql';
import { JSON_BOOT_FAILURES } from '../../lib/rabbitmq/service/boot-failures';
import { failedStartIn } from '../../lib/rollout/agent/engine/reason';
import { certificateFor } from './certificates';
import { OWN_CONF, placeCluster } from './placed-cluster';

function metricsOf(cluster: RabbitMqCluster): GroupMetrics {
  return cluster.exposeMetrics(Peer.ipv4('10.0.0.9'))[0]?.metrics() as GroupMetrics;
}

function pagesOf(options: Partial<RabbitMqClusterProps>): readonly object[] {
  return metricsOf(placeCluster({ hosts: 1, ...options }).cluster).endpoints;
}

/** Lists the queues and the threshold of each comparison for dead letters. */
function deadLetterLimits(declare: (cluster: RabbitMqCluster) => void): readonly string[] {
  const { cluster } = placeCluster({ hosts: 1 });
  for (const name of ['a', 'b', 'c']) cluster.addQueue(name);
  declare(cluster);
  return metricsOf(cluster)
    .alerts(seriesOf('mq'), [])
    .filter(({ name }) => name === 'QueueDeadLetters')
    .map(({ expression }) => expression.replace(/.*queue=~"(.*)"\}\)\)/, '$1'));
}

describe('the metrics endpoints of monitored brokers', () => {
  it('are the totals, and only the lengths and consumers of queues', () => {
    expect(pagesOf({})).toMatchObject([
      { port: 15_692, path: '/metrics', hasTls: false },
      {
        port: 15_692,
        path: '/metrics/detailed',
        query: { family: ['queue_coarse_metrics', 'queue_consumer_count'] },
      },
    ]);
  });

  it('follow port, path and TLS', () => {
    const moved = { 'prometheus.tcp.port': 9419, 'prometheus.path': '/figures' };
    expect(pagesOf({ settings: moved })[1]).toMatchObject({ port: 9419, path: '/figures/detailed' });
    const tls = { ...certificateFor('10.0.0.21'), plain: false };
    expect(pagesOf({ tls })[0]).toMatchObject({ port: 15_691, hasTls: true });
  });

  it('get their plugin back, and a user without permissions if they need authentication', () => {
    const settings = { 'prometheus.authentication.enabled': true };
    const { cluster, platform } = placeCluster({ hosts: 1, defaultPlugins: [], settings });
    metricsOf(cluster);
    expect(metricsOf(cluster).endpoints[0]?.login?.name).toBe('cdktf-brokers-metrics');
    const textOf = (name: string): string =>
      platform.group.hosts[0]?.services[0]?.files.find(({ path }) => path.endsWith(name))?.text ?? '';
    expect(textOf('enabled_plugins')).toBe('[rabbitmq_prometheus].\n');
    expect(JSON.parse(textOf('definitions.json'))).toMatchObject({
      users: [{ name: 'administrator' }, { name: 'cdktf-brokers-metrics', tags: ['monitoring'] }],
      permissions: [{ user: 'administrator' }],
    });
  });

  it('must be open to other hosts', () => {
    expect(() => pagesOf({ settings: { 'prometheus.tcp.ip': '127.0.0.1' } })).toThrow(
      /monitoring must reach a port of rabbitmq_prometheus.*"prometheus.tcp.ip = 127.0.0.1": remove/,
    );
  });
});

describe('the alarm of a queue', () => {
  it('changes nothing on the brokers', () => {
    const [one, other] = [undefined, { backlog: 5 }].map((alarm) => {
      const { cluster, platform } = placeCluster({ hosts: 1 });
      cluster.addQueue('jobs', alarm && { alarm });
      metricsOf(cluster);
      return platform.group.hosts.flatMap(({ services }) => services.flatMap(({ files }) => files));
    });
    expect(one).toEqual(other);
  });

  it.each([
    [{ alarm: { backlog: 0 } }, 'alarm.backlog must be a whole number of at least 1, got 0'],
    [{ alarm: { backlogs: 1 } }, 'backlogs'],
    [{ alarm: 5 }, 'alarm must be an object'],
    [{ type: 'stream', alarm: { backlog: 1 } }, 'alarm is for classic and quorum queues, got a stream'],
  ])('rejects %j', (options, message) => {
    const { cluster } = placeCluster({ hosts: 1 });
    expect(() => cluster.addQueue('jobs', options as never)).toThrow(message);
  });

  it('rejects dead letters that reach no queue, also where nobody watches', () => {
    const { cluster } = placeCluster({ hosts: 1 });
    cluster.addQueue('jobs', { alarm: { deadLetters: 1 } }).deadLetterTo(cluster.addExchange('failed'));
    expect(cluster.node.validate().join()).toMatch(/queue "jobs": alarm.deadLetters .* call deadLetterTo/);
  });

  it('gives a queue of dead letters the lowest threshold of its sources', () => {
    const limits = deadLetterLimits((cluster) => {
      for (const deadLetters of [7, 3, 9])
        cluster
          .addQueue(`q${deadLetters}`, { alarm: { deadLetters } })
          .deadLetterTo(cluster.vhost().queue('a'));
    });
    expect(limits).toEqual(['a >= 3']);
  });

  it.each([
    ['direct', 'jobs.failed', 'a'],
    ['direct', undefined, 'a|b|c'],
    ['fanout', 'other', 'a|b|c'],
    ['topic', 'jobs.failed', 'a|b|c'],
    ['topic', 'jobs', 'b'],
    ['topic', 'mail.failed', 'c'],
  ] as const)('follows a policy through an exchange of type %s by the key %s', (type, key, queues) => {
    const limits = deadLetterLimits((cluster) => {
      cluster.addQueue('jobs', { alarm: { deadLetters: 1 } });
      cluster.addExchange('first', { type: 'fanout' });
      cluster.addExchange('second', { type });
      cluster.addBinding({ source: 'first', destination: 'second', destinationType: 'exchange' });
      for (const [destination, routingKey] of Object.entries({
        a: 'jobs.failed',
        b: 'jobs.#',
        c: '*.failed',
      }))
        cluster.addBinding({ source: 'second', destination, routingKey });
      const definition = { 'dead-letter-exchange': 'first', ...(key && { 'dead-letter-routing-key': key }) };
      cluster.addPolicy('failures', { pattern: '^jobs$', applyTo: 'queues', definition });
    });
    expect(limits).toEqual([`${queues} >= 1`]);
  });
});

describe('a JSON log', () => {
  it('is a line of the settings', () => {
    expect(placeCluster({ logFormat: 'json' }).platform.file(0, OWN_CONF)).toContain(
      'log.console.formatter = json',
    );
    expect(placeCluster().platform.file(0, OWN_CONF)).not.toContain('formatter');
  });

  it('still shows why the last boot has failed', () => {
    const line = '{"time":"2026-12-27 11:41:36.780644+00:00","level":"info","msg":"Recovering 0 queues"}';
    const boot = (reason: string): string =>
      [
        line,
        '',
        'BOOT FAILED',
        '===========',
        line,
        reason,
        '',
        line,
        'Runtime terminating during boot',
        '',
      ].join('\n');
    const log = boot('Error during startup: {error,old}') + boot('Error during startup: {error,new}');
    expect(failedStartIn(log, JSON_BOOT_FAILURES)).toBe('Error during startup: {error,new}');
    expect(failedStartIn(`${log}{"msg":"Server startup complete"}`, JSON_BOOT_FAILURES)).toBeUndefined();
  });
});
