import { HostAlias } from '../../core/model/hosts/host';
import { readableFile } from '../../core/model/hosts/server-service';
import { SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/hosts/service';
import { tcpPort } from '../../core/model/network/ports';
import { MetricsEndpoint } from '../../core/model/product/metrics';
import { METRICS_PORTS } from '../members';

type Role = keyof typeof METRICS_PORTS;
/** An attribute of an MBean, and the metric that it becomes. */
type MBeanMetric = readonly [bean: string, attribute: string, metric: string];

const AGENT = '/opt/kafka/agents/jmx-exporter.jar';
const SETTINGS = '/etc/kafka/jmx-exporter.yaml';
const REPORT = 'kafka-report';

const CONTROLLER = 'kafka.controller:type=KafkaController,name=';
const REPLICAS = 'kafka.server:type=ReplicaManager,name=';
const TOPICS = 'kafka.server:type=BrokerTopicMetrics,name=';
const PRODUCE = 'kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce';
/**
 * Names each MBean in full, so that a scrape costs the same however many partitions there are.
 *
 * The list is fixed, and has no MBean per topic.
 */
const READINGS: Readonly<Record<Role, readonly MBeanMetric[]>> = {
  controller: [
    [`${CONTROLLER}ActiveControllerCount`, 'Value', 'kafka_controller_active'],
    [`${CONTROLLER}OfflinePartitionsCount`, 'Value', 'kafka_controller_offline_partitions'],
  ],
  broker: [
    [`${REPLICAS}LeaderCount`, 'Value', 'kafka_server_leader_partitions'],
    [`${REPLICAS}UnderMinIsrPartitionCount`, 'Value', 'kafka_server_under_min_isr_partitions'],
    [`${REPLICAS}UnderReplicatedPartitions`, 'Value', 'kafka_server_under_replicated_partitions'],
    [`${TOPICS}MessagesInPerSec`, 'Count', 'kafka_server_messages_in_total'],
    [`${TOPICS}BytesInPerSec`, 'Count', 'kafka_server_bytes_in_total'],
    [`${TOPICS}BytesOutPerSec`, 'Count', 'kafka_server_bytes_out_total'],
    [PRODUCE, '99thPercentile', 'kafka_network_produce_p99_milliseconds'],
  ],
};

/** Describes the metrics endpoints of the servers of one role. */
export function endpointsOf(role: Role, hosts: readonly HostAlias[]): readonly MetricsEndpoint[] {
  return hosts.map(({ name, address }) => ({
    name: role,
    host: { name, address },
    service: role,
    port: METRICS_PORTS[role],
    keep: ['kafka_.*', 'jvm_memory_.*', 'jvm_gc_.*'],
  }));
}

/** Makes a server load the JMX exporter. A broker also reports what no MBean has. */
export function withMetrics(server: ServiceSpec, role: Role, address: string): ServiceSpec {
  const port = METRICS_PORTS[role];
  const agent = `-javaagent:${AGENT}=${address}:${port}:${SETTINGS}`;
  const watched = {
    ...server,
    imageNeeds: { ...server.imageNeeds, [`the JMX exporter ${AGENT}`]: `test -e ${AGENT}` },
    // Kafka's tools would take an agent from JAVA_TOOL_OPTIONS too.
    environment: { ...server.environment, JAVA_AGENT: agent },
    files: [...server.files, readableFile(SETTINGS, renderSettings(READINGS[role]), 'restart')],
    ports: [...server.ports, tcpPort(`${role}-metrics`, port, 'operators')],
  };
  if (role === 'controller') return watched;
  const report = `${SCRIPTS_DIRECTORY}/${REPORT}`;
  return {
    ...watched,
    reports: [
      { command: [report, 'disk'], everySeconds: 20 },
      { command: [report, 'lag'], everySeconds: 30 },
      { command: [report, 'expiry'], everySeconds: 60 },
    ],
  };
}

/** Renders JSON, which is YAML too. */
function renderSettings(readings: readonly MBeanMetric[]): string {
  const rules = readings.map(([bean, attribute, name]) => ({
    pattern: `${bean.replace(':', '<').replaceAll(',', ', ')}><>${attribute}:`,
    name,
    type: name.endsWith('_total') ? 'COUNTER' : 'GAUGE',
  }));
  return `${JSON.stringify({ includeObjectNames: readings.map(([bean]) => bean), rules }, null, 2)}\n`;
}
