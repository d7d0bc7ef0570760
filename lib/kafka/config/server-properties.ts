import { GivenProperty, quoted, valueOf } from '../../core/config/given-properties';
import { Properties, renderProperties, Ways } from '../../core/config/properties';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { secretPlaceholder } from '../../core/model/secret';
import { INNER_USER } from '../declarations/user';
import { KAFKA_PORTS, KafkaMember } from '../members';
import { KafkaSettings } from '../settings';
import { ClientListener, endpointText } from './listeners';

/** Name of the secret with the inner user's password. The node scripts use the same name. */
export const INNER_PASSWORD = 'inner-password';
/** Where each server has its disk. */
export const HOME = '/var/lib/kafka';
/** The only login of clients. */
export const SASL_MECHANISM = 'SCRAM-SHA-512';

const PASSWORD = secretPlaceholder(INNER_PASSWORD, 'raw');
/** Controllers keep the SCRAM credentials themselves, so they cannot use them before they have a quorum. */
const PLAIN_LOGIN =
  'org.apache.kafka.common.security.plain.PlainLoginModule required ' +
  `username="${INNER_USER}" password="${PASSWORD}" user_${INNER_USER}="${PASSWORD}";`;
const MIB = 1024 * 1024;

const PLACEMENT = 'leave it out, each host gets its own';
const LISTENERS = 'leave it out, and use tls, sendClientsTo or published ports';
const PER_TOPIC = 'leave it out, or set it in the config of a topic';
const ZOOKEEPER = 'leave it out, controllers have replaced ZooKeeper';
/** Ways out for properties that the library decides, whether or not a file has them. */
const WAYS: Ways = {
  'advertised.listeners': LISTENERS,
  'auto.create.topics.enable': 'use topics',
  'broker.id': PLACEMENT,
  'broker.rack': 'leave it out, racks are the zones of the platform',
  'controller.quorum.voters': 'leave it out, the quorum is dynamic',
  'default.replication.factor': 'leave it out, or give a topic its replicationFactor',
  listeners: LISTENERS,
  'log.dir': PLACEMENT,
  'log.dirs': PLACEMENT,
  'metadata.log.dir': PLACEMENT,
  'min.insync.replicas': PER_TOPIC,
  'node.id': PLACEMENT,
  'security.inter.broker.protocol': LISTENERS,
  'super.users': 'use administrator, or addAcl',
  'unclean.leader.election.enable': PER_TOPIC,
  'zookeeper.connect': ZOOKEEPER,
};
/** Properties that only controllers read. A broker would take them without effect. */
const OF_CONTROLLERS = ['broker.session.timeout.ms', 'auto.leader.rebalance.enable', 'num.partitions'];

/**
 * Lets a server leave a host that has gone silent. With Kafka's defaults a broker finds the next active
 * controller only after its session has run out, and is fenced although it works.
 */
const SILENCE_TIMEOUTS: Properties = {
  'controller.quorum.fetch.timeout.ms': 1500,
  'controller.quorum.request.timeout.ms': 1000,
  'controller.quorum.election.timeout.ms': 500,
  'socket.connection.setup.timeout.ms': 500,
  'socket.connection.setup.timeout.max.ms': 1000,
};

/** Matches the properties that Kafka hides in its log. */
const SECRET = /(?:password|jaas\.config|keystore\.key|secret(?:\.key)?)$/;

/** Holds what the files of both roles are made from. */
export interface ServerConfig {
  readonly member: KafkaMember;
  readonly controllers: readonly KafkaMember[];
  readonly settings: KafkaSettings;
}

/** Holds what the file of a broker is made from. */
export interface BrokerConfig extends ServerConfig {
  readonly listeners: readonly ClientListener[];
  readonly rack: string | undefined;
  readonly heapMiB: number;
}

/**
 * Renders the `server.properties` of a controller.
 * @throws ValidationError for a given property that contradicts ours
 */
export function renderControllerProperties(subject: ErrorSubject, config: ServerConfig): string {
  const { member, settings } = config;
  const listener = `CONTROLLER://${member.address}:${KAFKA_PORTS.controller}`;
  const fixed = {
    'process.roles': 'controller',
    ...commonProperties(config),
    listeners: listener,
    'advertised.listeners': listener,
    'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    // A controller with a new disk replaces its former self among the voters.
    'controller.quorum.auto.join.enable': true,
    'default.replication.factor': settings.replicationFactor,
    'min.insync.replicas': settings.minInSyncReplicas,
  };
  // Only a missing heartbeat reveals a killed broker. Kafka waits 9 s for it by default.
  const defaults = { 'broker.session.timeout.ms': 2500, ...SILENCE_TIMEOUTS, 'num.partitions': 3 };
  return render(subject, fixed, defaults, settings.controllerProperties);
}

/**
 * Renders the `server.properties` of a broker.
 * @throws ValidationError for a given property that contradicts ours, or that only controllers read
 */
export function renderBrokerProperties(subject: ErrorSubject, config: BrokerConfig): string {
  const { settings, rack, heapMiB } = config;
  const { replicationFactor, minInSyncReplicas, brokerProperties } = settings;
  const misplaced = brokerProperties.find(({ name }) => OF_CONTROLLERS.includes(name));
  if (misplaced !== undefined) {
    throw new ValidationError(
      subject,
      `${misplaced.source} must not set what controllers decide, got ${quoted(misplaced)}: use controllerProperties`,
    );
  }
  const fixed = {
    'process.roles': 'broker',
    ...commonProperties(config),
    ...(rack === undefined ? {} : { 'broker.rack': rack }),
    ...listenerProperties(config),
    'auto.create.topics.enable': settings.clientsMakeTopics,
    'offsets.topic.replication.factor': replicationFactor,
    'transaction.state.log.replication.factor': replicationFactor,
    'transaction.state.log.min.isr': minInSyncReplicas,
    'share.coordinator.state.topic.replication.factor': replicationFactor,
    'share.coordinator.state.topic.min.isr': minInSyncReplicas,
  };
  const defaults = {
    'broker.heartbeat.interval.ms': 500,
    ...SILENCE_TIMEOUTS,
    // A broker asks controllers at random for the next active one, and must find it within a session.
    // The pause outlasts a request, so that it does not ask the silent one twice in a row.
    'controller.quorum.request.timeout.ms': 700,
    'controller.quorum.retry.backoff.ms': 1000,
    // A leader asks the controller before a replica counts as in sync again.
    'controller.socket.timeout.ms': 1500,
    // Producers wait for a follower that is back, whose fetch may still hang on a silent connection.
    'request.timeout.ms': 5000,
    // A new leader refuses a follower that has heard of it first. The follower then pauses so long.
    'replica.fetch.backoff.ms': 200,
    // The cleaner takes 128 MiB of the heap by default, however small that is.
    'log.cleaner.dedupe.buffer.size': Math.min(128, Math.floor(heapMiB / 4)) * MIB,
  };
  return render(subject, fixed, defaults, brokerProperties);
}

function commonProperties({ member, controllers, settings }: ServerConfig): Properties {
  return {
    'node.id': member.id,
    'log.dirs': `${HOME}/data`,
    // Any majority of five has one of the first three. Two controllers more thus restart nothing.
    'controller.quorum.bootstrap.servers': controllers
      .slice(0, 3)
      .map(({ address }) => `${address}:${KAFKA_PORTS.controller}`)
      .join(','),
    'controller.listener.names': 'CONTROLLER',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.controller.plain.sasl.jaas.config': PLAIN_LOGIN,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:${INNER_USER};User:${settings.administratorName}`,
    'unclean.leader.election.enable': false,
  };
}

function listenerProperties({ member, listeners, settings: { tls } }: BrokerConfig): Properties {
  const inner = `INNER://${member.address}:${KAFKA_PORTS.inner}`;
  const list = (first: string, text: (listener: ClientListener) => string): string =>
    [first, ...listeners.map((each) => `${each.name.toUpperCase()}:${text(each)}`)].join(',');
  const protocol = tls === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL';
  const login = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
  const logins = listeners.map(({ name }): [string, string] => [
    `listener.name.${name}.${SASL_MECHANISM.toLowerCase()}.sasl.jaas.config`,
    login,
  ]);
  return {
    listeners: list(inner, ({ port }) => `//${member.address}:${port}`),
    'advertised.listeners': list(inner, ({ advertised }) => `//${endpointText(advertised)}`),
    'listener.security.protocol.map': list('CONTROLLER:SASL_PLAINTEXT,INNER:SASL_PLAINTEXT', () => protocol),
    'inter.broker.listener.name': 'INNER',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.enabled.mechanisms': SASL_MECHANISM,
    'listener.name.inner.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.inner.plain.sasl.jaas.config': PLAIN_LOGIN,
    ...Object.fromEntries(logins),
    ...(tls === undefined ? {} : TLS_PROPERTIES),
  };
}

const TLS_PROPERTIES: Properties = {
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.location': '/run/kafka/tls.pem',
  // A running broker refuses a certificate with other names by default.
  'ssl.allow.dn.changes': true,
  'ssl.allow.san.changes': true,
};

/** Renders our properties, then the defaults that the user has left alone, then the user's. */
function render(
  subject: ErrorSubject,
  fixed: Properties,
  defaults: Properties,
  given: readonly GivenProperty[],
): string {
  const secret = given.find(({ name }) => SECRET.test(name));
  if (secret !== undefined) {
    throw new ValidationError(
      subject,
      `${secret.source} must not hold a secret, which would show in every plan, got ${secret.name}: use tls or addUser`,
    );
  }
  const reserved = given.find(({ name }) => Object.hasOwn(WAYS, name) && !Object.hasOwn(fixed, name));
  if (reserved !== undefined) {
    throw new ValidationError(
      subject,
      `${reserved.source} must not set ${reserved.name}, got ${quoted(reserved)}: ${WAYS[reserved.name]}`,
    );
  }
  const kept = Object.entries(defaults).filter(([name]) => valueOf(given, name) === undefined);
  return renderProperties(subject, { ...fixed, ...Object.fromEntries(kept) }, given, WAYS);
}
