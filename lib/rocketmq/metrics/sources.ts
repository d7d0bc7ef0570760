/** Tells monitoring where the metrics of RocketMQ come from. */
import { HostSpec } from '../../core/model/hosts/host';
import { SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/hosts/service';
import { MetricsEndpoint } from '../../core/model/product/metrics';
import { METRICS_PORT_NAME } from '../ports';

/** A script that prints metrics, its action, and the time between two runs. */
export type ServerReport = readonly [script: string, action: string, everySeconds: number];

const REPORT = 'rocketmq-report';
export const NAME_SERVER_REPORTS: readonly ServerReport[] = [
  [REPORT, 'masters', 20],
  ['rocketmq-writes', 'report', 10],
];
export const BROKER_REPORTS: readonly ServerReport[] = [
  [REPORT, 'copies', 20],
  [REPORT, 'consumers', 30],
  ['rocketmq-expiry', 'report', 60],
];
/** Leaves out histograms and most series by topic. */
const KEPT = [
  'rocketmq_(messages|throughput)_(in|out)_total',
  'rocketmq_(broker_permission|proxy_up|send_to_dlq_messages_total)',
  'rocketmq_storage_(dispatch|flush)_behind_bytes',
  'active_broker_num|election_total',
];

/** Lists the metrics endpoints of brokers, proxies and controllers. A plain name server has none. */
export function endpointsOf(hosts: readonly HostSpec[]): readonly MetricsEndpoint[] {
  return hosts.flatMap(({ name, address, services }) =>
    services.flatMap(({ name: service, ports }) =>
      ports
        .filter((port) => port.name === METRICS_PORT_NAME)
        .map(({ from: port }) => ({ name: service, host: { name, address }, service, port, keep: KEPT })),
    ),
  );
}

/** Makes a server report the metrics that its own endpoint does not provide. */
export function withReports(server: ServiceSpec, reports: readonly ServerReport[]): ServiceSpec {
  return {
    ...server,
    reports: reports.map(([script, action, everySeconds]) => ({
      command: [`${SCRIPTS_DIRECTORY}/${script}`, action],
      everySeconds,
    })),
  };
}
