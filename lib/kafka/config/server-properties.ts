import { GivenProperty, quoteProperty, valueOf } from '../../core/config/given-properties';
import { additionsTo, Properties, renderProperties, Alternatives } from '../../core/config/properties';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { Problems } from '../../core/model/options/problem-collector';
import { secretPlaceholder } from '../../core/model/secrets/secret';
import { NODE_CA_PATH } from '../../core/tls/served-certificate';
import { DEFAULT_PARTITIONS } from '../declarations/topic';
import { INNER_USER, passwordNameOf } from '../declarations/user';
import { KAFKA_PORTS, KafkaMember } from '../members';
import { KafkaSettings } from '../settings';
import { heapLimitsOf } from './heap';
import { ClientListener, endpointText } from './listeners';
import { logDefaultsOf } from './log-defaults';
import { checkTimeouts, timeoutsOf } from './timeouts';

/** Name of the secret with the inter-node user's password. The node scripts use the same name. */
export const INNER_PASSWORD = 'inner-password';
/** Where each server has its disk. */
export const HOME = '/var/lib/kafka';
const REAUTHENTICATION = 'connections.max.reauth.ms';
const SESSION_MS = 60_000;
/** The SASL mechanism that all users have. */
export const SASL_MECHANISM = 'SCRAM-SHA-512';

const PASSWORD = secretPlaceholder(INNER_PASSWORD, 'raw');
const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
/**
 * Controllers keep the SCRAM credentials themselves, so they cannot use them before they have a quorum.
 * Seeding them when the disk is formatted would also put a password on a command line.
 */
const PLAIN_LOGIN =
  `${PLAIN_MODULE} username="${INNER_USER}" password="${PASSWORD}" ` + `user_${INNER_USER}="${PASSWORD}";`;

const PLACEMENT = 'delete this line, each host gets its own';
const LISTENERS =
  'delete this line, listeners follow from tls, sendClientsTo and published ports (tls or frontEnd in YAML)';
const PER_TOPIC = 'delete this line, or set it in the config of a topic';
const LOGINS = 'delete this line, and give the users who need PLAIN the option saslPlain';
const FOLLOWS_HOSTS = 'delete this line, the value follows from hosts';
const ZOOKEEPER = 'delete this line, controllers have replaced ZooKeeper';
/** The fixes to suggest for properties that the library controls, whether or not a file has them. */
const FIXES: Alternatives = {
  'advertised.listeners': LISTENERS,
  'auto.create.topics.enable': "use topics: 'made-by-clients' (topicCreation in YAML)",
  'broker.id': PLACEMENT,
  'broker.rack': 'delete this line, racks are the zones of the platform',
  'controller.quorum.bootstrap.servers': PLACEMENT,
  'controller.quorum.voters': 'delete this line, the quorum is dynamic',
  'default.replication.factor': 'delete this line, or give a topic its replicationFactor',
  'inter.broker.listener.name': LISTENERS,
  'listener.name.clients.sasl.enabled.mechanisms': LOGINS,
  'listener.name.forwarded.sasl.enabled.mechanisms': LOGINS,
  'listener.security.protocol.map': LISTENERS,
  listeners: LISTENERS,
  'log.dir': PLACEMENT,
  'log.dirs': PLACEMENT,
  'metadata.log.dir': PLACEMENT,
  'min.insync.replicas': PER_TOPIC,
  'node.id': PLACEMENT,
  'offsets.topic.replication.factor': FOLLOWS_HOSTS,
  'process.roles': 'delete this line, brokers and controllers are processes of their own',
  'sasl.enabled.mechanisms': LOGINS,
  'security.inter.broker.protocol': LISTENERS,
  'share.coordinator.state.topic.min.isr': FOLLOWS_HOSTS,
  'share.coordinator.state.topic.replication.factor': FOLLOWS_HOSTS,
  'super.users': 'use administrator, or addAcl (acls in YAML)',
  'transaction.state.log.min.isr': FOLLOWS_HOSTS,
  'transaction.state.log.replication.factor': FOLLOWS_HOSTS,
  'unclean.leader.election.enable': PER_TOPIC,
  'zookeeper.connect': ZOOKEEPER,
};

/** Matches the properties that Kafka hides in its log. */
const SECRET = /(?:password|jaas\.config|keystore\.key|secret(?:\.key)?)$/;

/** Holds what the files of both roles are made from. */
export interface ServerConfig {
  readonly member: KafkaMember;
  readonly controllers: readonly KafkaMember[];
  readonly settings: KafkaSettings;
}

/** Holds what differs from broker to broker. */
export interface BrokerPlace {
  readonly member: KafkaMember;
  readonly listeners: readonly ClientListener[];
  readonly rack: string | undefined;
}

/** Holds what the file of a broker is made from. */
export interface BrokerConfig extends ServerConfig, BrokerPlace {
  readonly heapMiB: number;
  /** Names the users who may also log in with PLAIN. */
  readonly plainUsers: readonly string[];
}

/** Renders the `server.properties` of a controller. */
export function renderControllerProperties(subject: ErrorSubject, config: ServerConfig): string {
  const { settings } = config;
  const defaults = { ...timeoutsOf(settings, 'controller'), 'num.partitions': DEFAULT_PARTITIONS };
  return render(subject, controllerProperties(config), defaults, settings.properties.controller);
}

/** Renders the `server.properties` of a broker. */
export function renderBrokerProperties(subject: ErrorSubject, config: BrokerConfig): string {
  const { settings, heapMiB } = config;
  const given = settings.properties.broker;
  const limits = heapLimitsOf(heapMiB, given);
  const logs = logDefaultsOf(settings, limits['socket.request.max.bytes']);
  const defaults = { ...timeoutsOf(settings, 'broker'), ...limits, ...logs };
  return render(subject, brokerProperties(config), defaults, given);
}

/** Rejects each given property that holds a secret, or that contradicts ours on any server. */
export function checkProperties(
  problems: Problems,
  settings: KafkaSettings,
  controllers: readonly KafkaMember[],
  brokers: readonly BrokerPlace[],
): void {
  const common = { settings, controllers, plainUsers: [] };
  const files = {
    broker: brokers.map((broker) => brokerProperties({ ...common, ...broker })),
    controller: controllers.map((member) => controllerProperties({ ...common, member })),
  };
  for (const role of ['broker', 'controller'] as const) {
    const decided = files[role].map((fixed) => ({ ...listImpliedProperties(fixed), ...fixed }));
    problems.checkEach(settings.properties[role], (property) => {
      assertAllowed(problems.subject, decided, property);
    });
  }
  checkTimeouts(problems, settings);
}

/** @throws ValidationError if the library controls `property`, unless it has the same value in all `files` */
function assertAllowed(subject: ErrorSubject, files: readonly Properties[], property: GivenProperty): void {
  const { name, value, source } = property;
  const differs = files.some((file) => String(file[name]) !== value.trim());
  if (differs && SECRET.test(name)) {
    throw new ValidationError(
      subject,
      `${source} must not hold a secret, which would show in every plan, ` +
        `got ${name}: use tls or addUser (users in YAML)`,
    );
  }
  const fix = Object.hasOwn(FIXES, name) ? FIXES[name] : undefined;
  // Our value is worth quoting only if all servers have the same.
  const isQuoted = fix !== PLACEMENT && fix !== LISTENERS && files.every((file) => Object.hasOwn(file, name));
  if (differs && fix !== undefined && !isQuoted)
    throw new ValidationError(
      subject,
      `${source} must not set ${name}, got ${quoteProperty(property)}: ${fix}`,
    );
  for (const file of files) additionsTo(subject, file, [property], FIXES);
}

/** Lists the aliases of the `fixed` properties, with their values. */
function listImpliedProperties(fixed: Properties): Properties {
  const { 'node.id': id = '', 'log.dirs': folder = '', 'listener.security.protocol.map': protocols } = fixed;
  return {
    'broker.id': id,
    'log.dir': folder,
    'metadata.log.dir': folder,
    'security.inter.broker.protocol': /CONTROLLER:(\w+)/.exec(String(protocols))?.[1] ?? '',
    'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.clients.sasl.enabled.mechanisms': SASL_MECHANISM,
    'listener.name.forwarded.sasl.enabled.mechanisms': SASL_MECHANISM,
  };
}

function controllerProperties(config: ServerConfig): Properties {
  const { member, settings } = config;
  const listener = `CONTROLLER://${member.address}:${KAFKA_PORTS.controller}`;
  return {
    'process.roles': 'controller',
    ...commonProperties(config),
    listeners: listener,
    'advertised.listeners': listener,
    'listener.security.protocol.map': `CONTROLLER:${interNodeProtocolOf(settings)}`,
    'sasl.enabled.mechanisms': 'PLAIN',
    // A controller with a new disk replaces its previous entry among the voters.
    'controller.quorum.auto.join.enable': true,
    'default.replication.factor': settings.replicationFactor,
    'min.insync.replicas': settings.minInSyncReplicas,
  };
}

function brokerProperties(config: Omit<BrokerConfig, 'heapMiB'>): Properties {
  const { settings, rack } = config;
  const { replicationFactor, minInSyncReplicas } = settings;
  return {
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
}

function commonProperties({ member, controllers, settings }: ServerConfig): Properties {
  return {
    'node.id': member.id,
    'log.dirs': `${HOME}/data`,
    // Any majority of five includes one of the first three, so adding two controllers restarts nothing.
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
    ...nodeTlsOf(settings, 'controller'),
  };
}

function listenerProperties(config: Omit<BrokerConfig, 'heapMiB'>): Properties {
  const { member, listeners, plainUsers } = config;
  const { tls } = config.settings;
  const inner = `INNER://${member.address}:${KAFKA_PORTS.inner}`;
  const list = (first: string, text: (listener: ClientListener) => string): string =>
    [first, ...listeners.map((each) => `${each.name.toUpperCase()}:${text(each)}`)].join(',');
  const between = interNodeProtocolOf(config.settings);
  const protocol = tls === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL';
  return {
    listeners: list(inner, ({ port }) => `//${member.address}:${port}`),
    'advertised.listeners': list(inner, ({ advertised }) => `//${endpointText(advertised)}`),
    'listener.security.protocol.map': list(`CONTROLLER:${between},INNER:${between}`, () => protocol),
    'inter.broker.listener.name': 'INNER',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.enabled.mechanisms': SASL_MECHANISM,
    'listener.name.inner.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.inner.plain.sasl.jaas.config': PLAIN_LOGIN,
    ...Object.fromEntries(
      listeners.flatMap(({ name }) => saslPropertiesOf(`listener.name.${name}`, plainUsers, config.settings)),
    ),
    ...(tls === undefined ? {} : TLS_PROPERTIES),
    ...nodeTlsOf(config.settings, 'inner'),
  };
}

/**
 * Returns how long a client's login lasts. Kafka cannot close the connections of a user, but it closes one
 * that does not log in again in time, which an old password cannot.
 */
export function findSessionMs({ properties }: Pick<KafkaSettings, 'properties'>): number {
  return Number(properties.broker.find(({ name }) => name === REAUTHENTICATION)?.value ?? SESSION_MS);
}

/**
 * Lists the SASL properties of a client listener. Kafka reads PLAIN passwords only from its file, at startup.
 * Checking them against the SCRAM credentials would need a custom Java class in the image. So PLAIN is an
 * option of each user, and only changes to those users restart brokers.
 */
function saslPropertiesOf(
  prefix: string,
  plainUsers: readonly string[],
  settings: KafkaSettings,
): readonly (readonly [string, string])[] {
  const mechanism = `${prefix}.${SASL_MECHANISM.toLowerCase()}`;
  const scram = [
    [`${mechanism}.sasl.jaas.config`, 'org.apache.kafka.common.security.scram.ScramLoginModule required;'],
    [`${mechanism}.${REAUTHENTICATION}`, String(findSessionMs(settings))],
  ] as const;
  if (plainUsers.length === 0) return scram;
  const users = plainUsers.map(
    (name) => `"user_${name}"="${secretPlaceholder(passwordNameOf(name), 'raw')}"`,
  );
  return [
    ...scram,
    [`${prefix}.sasl.enabled.mechanisms`, `${SASL_MECHANISM},PLAIN`],
    [`${prefix}.plain.sasl.jaas.config`, `${PLAIN_MODULE} ${users.join(' ')};`],
  ];
}

const TLS_PROPERTIES: Properties = {
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.location': '/run/kafka/tls.pem',
  // A running broker rejects a certificate with other names by default.
  'ssl.allow.dn.changes': true,
  'ssl.allow.san.changes': true,
};

function interNodeProtocolOf({ tls }: KafkaSettings): string {
  return tls?.betweenNodes === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL';
}

/** Lets both ends of a listener verify each other with the inter-node CA, without checking host names. */
function nodeTlsOf({ tls }: KafkaSettings, listener: 'inner' | 'controller'): Properties {
  if (tls?.betweenNodes === undefined) return {};
  const values = {
    'keystore.type': 'PEM',
    'keystore.location': '/run/kafka/node.pem',
    'truststore.type': 'PEM',
    'truststore.location': NODE_CA_PATH,
    'client.auth': 'required',
    'endpoint.identification.algorithm': '',
  };
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [`listener.name.${listener}.ssl.${name}`, value]),
  );
}

/** Renders our properties, then the defaults that the user has left alone, then the user's. */
function render(
  subject: ErrorSubject,
  fixed: Properties,
  defaults: Properties,
  given: readonly GivenProperty[],
): string {
  const kept = Object.entries(defaults).filter(([name]) => valueOf(given, name) === undefined);
  const implied = listImpliedProperties(fixed);
  const added = given.filter(({ name }) => !Object.hasOwn(implied, name));
  return renderProperties(subject, { ...fixed, ...Object.fromEntries(kept) }, added, FIXES);
}
