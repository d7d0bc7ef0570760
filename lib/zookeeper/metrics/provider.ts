import { GivenProperty } from '../../core/config/given-properties';
import { additionsTo, renderProperties } from '../../core/config/properties';
import { ErrorSubject } from '../../core/model/errors';
import { HostAlias } from '../../core/model/hosts/host';
import { ServiceSpec } from '../../core/model/hosts/service';
import { tcpPort } from '../../core/model/network/ports';
import { MetricsEndpoint } from '../../core/model/product/metrics';
import { METRICS_PORT } from '../ports';
import { ZOOKEEPER } from '../product';
import { ZooKeeperVersion } from '../version';
import { hasCurrentProvider } from './names';

const ARCHIVE = '/opt/zookeeper/lib/zookeeper-prometheus-metrics-*.jar';
const PROVIDER = {
  'metricsProvider.className': 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
  'metricsProvider.httpPort': METRICS_PORT,
  'metricsProvider.exportJvmInfo': true,
};
/** A busy member of 3.9 queues a million samples by default, in the heap that its znodes need. */
const QUEUE_LIMIT = { 'metricsProvider.maxQueueSize': 10_000 };
const FIXES = Object.fromEntries(
  Object.keys(PROVIDER).map((name) => [name, 'delete this line, watch sets it']),
);
/** The provider has a thousand series, and gives their names no prefix. */
const KEPT = [
  'jvm_(info|runtime_info|memory_.*|gc_.*)',
  '(commit_count|proposal_count|connection_rejected)(_total)?',
  '(znode|ephemerals|watch)_count',
  '(readlatency|updatelatency|fsynctime)_(count|sum)',
  'approximate_data_size|num_alive_connections|outstanding_requests|synced_followers',
];

/**
 * Renders the lines of `zoo.cfg` that turn ZooKeeper's provider on, unless the user has given them.
 *
 * The provider then also answers `mntr`, with its own names for latencies.
 * @throws ValidationError for a given property that contradicts them
 */
export function renderProviderLines(
  subject: ErrorSubject,
  version: ZooKeeperVersion,
  given: readonly GivenProperty[],
): string {
  additionsTo(subject, PROVIDER, given, FIXES);
  const defaults = hasCurrentProvider(version) ? {} : QUEUE_LIMIT;
  const missing = Object.entries({ ...PROVIDER, ...defaults }).filter(([name]) =>
    given.every((each) => each.name !== name),
  );
  return renderProperties(subject, Object.fromEntries(missing));
}

/** Gives a member what the provider needs beside its lines. */
export function withProvider(member: ServiceSpec): ServiceSpec {
  return {
    ...member,
    imageNeeds: { ...member.imageNeeds, [`the metrics provider ${ARCHIVE}`]: `ls ${ARCHIVE}` },
    ports: [...member.ports, tcpPort('metrics', METRICS_PORT, 'operators')],
  };
}

/** Describes the metrics endpoint of one member. */
export function endpointOf(host: HostAlias): MetricsEndpoint {
  return { name: 'member', host, service: ZOOKEEPER.kind, port: METRICS_PORT, keep: KEPT };
}
