import { HostAlias } from './host';
import { Login } from './login';

/** A text for people, in each language that alerts have. */
export interface Texts {
  readonly en: string;
  readonly zh: string;
}

/**
 * A page with metrics in Prometheus's text format.
 * Its series get the labels `cluster`, `product`, `host` and `service`.
 */
export interface MetricsEndpoint {
  /** Names the kind of page within its group, e.g. `broker` or `queues`. */
  readonly name: string;
  readonly host: HostAlias;
  /** The service that it tells of. That service counts as down while the page does not answer. */
  readonly service: string;
  readonly port: number;
  /** @default '/metrics' */
  readonly path?: string;
  /** Parameters of the request. @default none */
  readonly query?: Readonly<Record<string, readonly string[]>>;
  /** Whether the page has TLS. Its certificate is not verified, so that an expired one hides nothing. */
  readonly hasTls?: boolean;
  /** @default the page needs none */
  readonly login?: Login;
  /** Regular expressions for the whole names of the metrics to store. @default all */
  readonly keep?: readonly string[];
}

/**
 * Says how an alert relates to the others of its cluster:
 * - `cause`: a host or a service is down.
 * - `consequence`: follows from a `cause`, so nobody is told while there is one.
 * - `clients`: follows from the roll-out of any cluster, e.g. a proxy without a server.
 */
export type AlertRole = 'cause' | 'consequence' | 'clients';

/** Something that hurts. */
export interface AlertRule {
  /** In PascalCase. Names its section of the manual's page `alerts.md`, too. */
  readonly name: string;
  /** PromQL with one series for each thing that is wrong. Select series with `Series`. */
  readonly expression: string;
  /** How long it must last. From 20 on, a roll-out is known before the alert fires. */
  readonly forSeconds: number;
  readonly severity: 'critical' | 'warning';
  /** @default it stands by itself */
  readonly role?: AlertRole;
  /** One sentence without a full stop. `{LABEL}` stands for a series' label, `{value}` for its value. */
  readonly summary: Texts;
  /** Words after `cdktf-brokers` that help next, e.g. `logs {host}`. Name no queue or topic in it. */
  readonly next: string;
}

/** One line, or one for each series, of a chart. */
export interface PanelQuery {
  /** PromQL. Has data in a healthy cluster under traffic. */
  readonly expression: string;
  /** `{LABEL}` stands for a label of the series. */
  readonly legend: string;
}

/** A chart over time. */
export interface Panel {
  readonly title: string;
  readonly unit: 'count' | 'bytes' | 'seconds' | 'percent' | 'per second' | 'bytes per second';
  readonly queries: readonly PanelQuery[];
}

/** Selects a metric of one cluster, e.g. `series('rabbitmq_queue_messages', { queue })`. Labels stay text. */
export type Series = (metric: string, labels?: Readonly<Record<string, string>>) => string;

/** Declares what a product adds to the metrics, alerts and panels that every host has. */
export interface ProductMetrics {
  /** Names the software in the label `product`, e.g. `kafka`. */
  readonly product: string;
  /** Value of the label `cluster`. @default the name of the group */
  readonly cluster?: string;
  readonly endpoints: readonly MetricsEndpoint[];
  readonly alerts: (series: Series) => readonly AlertRule[];
  readonly panels: (series: Series) => readonly Panel[];
}

/** All that monitoring knows of one group. */
export interface GroupMetrics extends Required<ProductMetrics> {
  readonly hosts: readonly HostAlias[];
  /** Port of the hosts' node exporters, which also have the reports of the services. @default 9100 */
  readonly nodeExporterPort?: number;
}

/**
 * Tells whether a service only measures others. It has no data, and no cluster needs it.
 * Goes by the name, since nothing else is known of a service that is no longer declared.
 */
export function isExporter(service: string): boolean {
  return service.endsWith('-exporter');
}
