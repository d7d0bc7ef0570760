import { Construct } from 'constructs';
import { HostAlias } from '../../core/model/host';
import { Login } from '../../core/model/login';
import { ProductMetrics } from '../../core/model/metrics';
import { problemsIn } from '../../core/model/problems';
import { PortSpec, SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/service';
import { Secret } from '../../core/secret';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { scriptWithModule } from '../node-scripts';
import { RabbitMqPlugin } from '../plugins';
import { RABBITMQ } from '../product';
import { RabbitMqTls } from '../tls-options';
import { brokerAlerts } from './alerts';
import { asksForLogin, brokerEndpoints, METRICS_USER } from './endpoints';
import { brokerPanels } from './panels';
import { queueAlerts } from './queue-alerts';
import { thresholdsOf } from './thresholds';

/** The parts of a group of brokers that its metrics need. */
interface Brokers extends Construct {
  readonly nodes: readonly HostAlias[];
  readonly ports: readonly PortSpec[];
  addPlugin(plugin: RabbitMqPlugin): void;
}

/** Tells monitoring of one group of brokers. */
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

  /** Declares what the pages of metrics need. May be repeated. */
  public enable(): void {
    if (this.login === undefined && asksForLogin(this.lines)) {
      this.login = { name: METRICS_USER, password: Secret.generate(this.brokers, 'metrics-password') };
      this.definitions.addUser(METRICS_USER, { password: this.login.password, tags: ['monitoring'] });
    }
    this.brokers.addPlugin('rabbitmq_prometheus');
  }

  /** @throws ValidationError when settings close the pages to other hosts */
  public declaration(): ProductMetrics {
    const { brokers, lines, login, shape } = this;
    // The brokers of a warren share no queue.
    const isCluster = shape.copies === shape.hosts;
    return {
      product: RABBITMQ.kind,
      endpoints: brokerEndpoints(brokers, { nodes: brokers.nodes, ports: brokers.ports, lines, login }),
      thresholdOptions: ['backlog', 'withoutConsumer'],
      alerts: (series, thresholds = []) => [
        ...brokerAlerts(series, isCluster),
        ...queueAlerts(series, this.definitions, thresholds),
      ],
      panels: brokerPanels,
    };
  }
}

/** Has a broker report what its own pages lack. */
export function reporting(service: ServiceSpec, tls: RabbitMqTls | undefined): ServiceSpec {
  // With TLS between nodes each question starts an Erlang machine, which costs a second of processor time.
  const everySeconds = tls?.betweenNodes === undefined ? 10 : 30;
  return {
    ...service,
    scripts: [...service.scripts, ...scriptWithModule('rabbitmq-report', 'rabbitmq_report')],
    reports: [{ command: [`${SCRIPTS_DIRECTORY}/rabbitmq-report`], everySeconds }],
  };
}
