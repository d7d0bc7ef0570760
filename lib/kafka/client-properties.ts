import { ITerraformDependable, Lazy } from 'cdktf';
import { assertOptions } from '../core/model/options/options';
import { assertOneOf } from '../core/model/options/values';
import { ClientTemplates } from '../core/model/product/operator';
import { Login } from '../core/model/secrets/login';
import { CA_FILE, knowsAuthority, PresentedCertificate } from '../core/model/tls/client-tls';
import { availableAfter, jaasLogin } from '../core/terraform/expressions/client-values';
import { listCaFile } from '../core/tls/client-settings';
import { SASL_MECHANISM } from './config/server-properties';
import { KafkaClientOptions } from './declarations/user';
import { OPTIONS } from './options.generated';

type Properties = Readonly<Record<string, string>>;

const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule';
/** Prevent duplicate writes, and a wait of 30 s for an unreachable broker. */
const COMMON = {
  acks: 'all',
  'enable.idempotence': 'true',
  'request.timeout.ms': '3000',
  'delivery.timeout.ms': '60000',
};
/** Clients would otherwise skip what was stored before they have an offset, and read aborted transactions. */
const CONSUMER = { 'auto.offset.reset': 'earliest', 'isolation.level': 'read_committed' };
const JAVA = {
  'socket.connection.setup.timeout.ms': '500',
  'socket.connection.setup.timeout.max.ms': '1000',
  'retry.backoff.max.ms': '100',
  'metadata.max.age.ms': '5000',
};
const LIBRDKAFKA = {
  'socket.timeout.ms': '3000',
  'socket.connection.setup.timeout.ms': '3000',
  'topic.metadata.refresh.interval.ms': '5000',
};
/** Spring Boot's names for the properties that do not belong under `spring.kafka.properties`. */
const SPRING_NAMES: Properties = {
  'bootstrap.servers': 'bootstrap-servers',
  'security.protocol': 'security.protocol',
  acks: 'producer.acks',
  'enable.idempotence': 'producer.properties.enable.idempotence',
  'delivery.timeout.ms': 'producer.properties.delivery.timeout.ms',
  'auto.offset.reset': 'consumer.auto-offset-reset',
  'isolation.level': 'consumer.isolation-level',
};

/** The members of a cluster that its clients depend on. */
interface Servers {
  readonly securityProtocol: string;
  readonly ready: ITerraformDependable;
  /** Lists where clients connect first. */
  readonly bootstrap: (direct: boolean) => readonly string[];
}

/** Returns the client properties for `login`. @throws ValidationError for a bad option */
export function clientProperties(
  cluster: Servers,
  login: Login,
  options: KafkaClientOptions = {},
): Readonly<Record<string, string>> {
  const subject = `user ${login.name}`;
  assertOptions(subject, options, OPTIONS.KafkaClientOptions);
  const { client = 'java', direct = false } = options;
  assertOneOf(subject, 'client', client, ['java', 'librdkafka']);
  // The servers are read at synth, since a front end may be declared later.
  const servers = Lazy.stringValue({ produce: () => cluster.bootstrap(direct).join(',') });
  const own =
    client === 'java'
      ? javaProperties(availableAfter(cluster.ready, jaasLogin(SCRAM_MODULE, login)))
      : librdkafkaProperties(login.name, availableAfter(cluster.ready, login.password.value));
  return propertiesOf(servers, cluster.securityProtocol, own);
}

/** Writes the same properties for `connect`. With `certificate`, they also verify the brokers. */
export function clientTexts(securityProtocol: string, certificate?: PresentedCertificate): ClientTemplates {
  const jaas = `${SCRAM_MODULE} required username="{user}" password="{password:quoted}";`;
  const java = propertiesOf('{endpoints}', securityProtocol, {
    ...javaProperties(jaas),
    ...(certificate && listTrustStore(certificate)),
  });
  return {
    java,
    librdkafka: propertiesOf('{endpoints}', securityProtocol, {
      ...librdkafkaProperties('{user}', '{password}'),
      // Before 2.0, librdkafka checks no host name by default.
      ...(certificate && {
        'ssl.endpoint.identification.algorithm': 'https',
        ...listCaFile('ssl.ca.location', certificate),
      }),
    }),
    env: {
      KAFKA_BOOTSTRAP_SERVERS: '{endpoints}',
      KAFKA_SECURITY_PROTOCOL: securityProtocol,
      KAFKA_SASL_MECHANISM: SASL_MECHANISM,
      KAFKA_USERNAME: '{user}',
      KAFKA_PASSWORD: '{password}',
      KAFKA_AUTO_OFFSET_RESET: CONSUMER['auto.offset.reset'],
      KAFKA_ISOLATION_LEVEL: CONSUMER['isolation.level'],
      ...(certificate && listCaFile('KAFKA_CA_FILE', certificate)),
    },
    spring: renameForSpring(java),
  };
}

function listTrustStore(certificate: PresentedCertificate): Properties {
  if (!certificate.hasAuthority) return {};
  const source: Properties = knowsAuthority(certificate)
    ? { 'ssl.truststore.certificates': '{ca}' }
    : { 'ssl.truststore.location': CA_FILE };
  return { 'ssl.truststore.type': 'PEM', ...source };
}

function renameForSpring(properties: Properties): Properties {
  return Object.fromEntries(
    Object.entries(properties).map(([name, value]) => [
      `spring.kafka.${SPRING_NAMES[name] ?? `properties.${name}`}`,
      value,
    ]),
  );
}

function propertiesOf(servers: string, securityProtocol: string, own: Properties): Properties {
  return {
    'bootstrap.servers': servers,
    'security.protocol': securityProtocol,
    'sasl.mechanism': SASL_MECHANISM,
    ...own,
    ...COMMON,
    ...CONSUMER,
  };
}

function javaProperties(jaas: string): Properties {
  return { 'sasl.jaas.config': jaas, ...JAVA };
}

function librdkafkaProperties(user: string, password: string): Properties {
  return { 'sasl.username': user, 'sasl.password': password, ...LIBRDKAFKA };
}
