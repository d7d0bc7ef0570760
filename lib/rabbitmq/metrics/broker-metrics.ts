import { Construct } from 'constructs';
import { HostAlias } from '../../core/model/hosts/host';
import { PortSpec, SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/hosts/service';
import { problemsIn } from '../../core/model/options/problems';
import { ProductMetrics } from '../../core/model/product/metrics';
import { Login } from '../../core/model/secrets/login';
import { Secret } from '../../core/secret';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { RABBITMQ } from '../product';
import { RabbitMqPlugin } from '../service/plugins';
import { brokerAlerts } from './alerts';
import { asksForLogin, brokerEndpoints, METRICS_USER } from './endpoints';
import { brokerFigures } from './figures';
import { brokerPanels } from './panels';
import { queueAlerts } from './queue-alerts';
import { thresholdsOf } from './thresholds';

/** The parts of a group of brokers that its metrics need. */
interface Brokers extends Construct {
  readonly nodes: readonly HostAlias[];
  readonly ports: readonly PortSpec[];
  addPlugin(plugin: RabbitMqPlugin): void;
}

/**
 * Describes the metrics of one group of brokers.
 *
 * The endpoints follow `prometheus.tcp.port`, `prometheus.ssl.port` and `prometheus.path`, and use TLS if it
 * is enabled. For each queue, only its length and its number of consumers are stored.
 */
export class BrokerMetrics {
  private login: Login | undefined;

  /** @param lines extra lines and settings */
  public constructor(
    private readonly brokers: Brokers,
    private readonly definitions: DefinitionsBuilder,
    private readonly lines: readonly string[],
    private readonly shape: { readonly hosts: number; readonly copies: number },
  ) {
    // Bindings may follow the queue that needs them.
    brokers.node.addValidation({ validate: () => problemsIn(() => thresholdsOf(definitions)) });
  }

  /** Declares the plugin and the user that the metrics endpoints need. Idempotent. */
  public enable(): void {
    if (this.login === undefined && asksForLogin(this.lines)) {
      this.login = { name: METRICS_USER, password: Secret.generate(this.brokers, 'metrics-password') };
      this.definitions.addUser(METRICS_USER, { password: this.login.password, tags: ['monitoring'] });
    }
    this.brokers.addPlugin('rabbitmq_prometheus');
  }

  /** @throws ValidationError when settings close the metrics endpoints to other hosts */
  public declaration(): ProductMetrics {
    const { brokers, lines, login, shape } = this;
    // The brokers of a warren share no queue.
    const isCluster = shape.copies === shape.hosts;
    return {
      product: RABBITMQ.kind,
      endpoints: brokerEndpoints(brokers, { nodes: brokers.nodes, ports: brokers.ports, lines, login }),
      thresholdOptions: ['backlog', 'withoutConsumer'],
      alerts: (series, thresholds = []) => [
        ...brokerAlerts(series, brokers.nodes.length, isCluster),
        ...queueAlerts(series, this.definitions, thresholds),
      ],
      panels: brokerPanels,
      figures: brokerFigures,
    };
  }
}

/** Reports the metrics which RabbitMQ does not export. */
export function addMetricsReporter(service: ServiceSpec): ServiceSpec {
  return {
    ...service,
    reports: [{ command: [`${SCRIPTS_DIRECTORY}/rabbitmq-report`], everySeconds: 10 }],
  };
}
