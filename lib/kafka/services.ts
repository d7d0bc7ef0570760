import { describeJavaProduct } from '../core/model/hosts/components';
import { javaServer, programs } from '../core/model/hosts/image-needs';
import { privateFile, readableFile, serverService } from '../core/model/hosts/server-service';
import { PortSpec, ServiceSpec } from '../core/model/hosts/service';
import { shownByItem, shownBySetting } from '../core/model/hosts/shown-parts';
import { tcpPort } from '../core/model/network/ports';
import { SecretForm } from '../core/model/secrets/secret-form';
import { ISecret } from '../core/model/secrets/secret';
import { listScripts } from '../core/node/archive';
import { javaFailures } from '../core/node/java-failure';
import {
  clientCertificate,
  interNodeCertificate,
  ServedCertificate,
  withCertificates,
} from '../core/tls/served-certificate';
import { NODE } from './commands';
import { certificateNames } from './config/cluster-json';
import { ClientListener } from './config/listeners';
import { renderLog4j2Properties } from './config/log4j2-properties';
import { INNER_PASSWORD } from './config/server-properties';
import { KAFKA_PORTS, KafkaMember, WATCHER_PORTS } from './members';
import { KAFKA } from './product';
import { KafkaSettings } from './settings';

const PROPERTIES = '/etc/kafka/server.properties';
/** Asks the brokers whether they accept the declared topics, and whether an unset option deletes data. */
export const CHECK_TOPICS = [NODE, 'check-topics'];
/** The password is a quoted string in a JAAS line inside Java properties. */
const INNER_PASSWORD_FORM: SecretForm = {
  pattern: '[A-Za-z0-9._~+/=-]+',
  rule: 'must consist of letters, digits and ._~+/=-',
};

/** A broker or a controller, as a service of a host. */
export interface KafkaService {
  readonly role: 'broker' | 'controller';
  readonly member: KafkaMember;
  readonly settings: KafkaSettings;
  /** The first port is open once the server is ready. */
  readonly ports: readonly [PortSpec, ...PortSpec[]];
  readonly serverProperties: string;
  readonly clusterJson: string;
}

/** Returns Java's heap for a server's memory. The rest is for code, threads and network buffers. */
export function heapMiBOf(memoryMiB: number): number {
  return Math.floor(memoryMiB / 2);
}

/** Describes the container of one server. */
export function kafkaService(server: KafkaService): ServiceSpec {
  const { role, member, settings, ports } = server;
  const { version, memoryMiB } = settings;
  // A broker says itself which of its changed properties need a restart.
  const effect = role === 'broker' ? 'reload' : 'restart';
  return serverService(KAFKA, settings, {
    name: role,
    software: { label: `Kafka ${role}` },
    stores: role === 'broker' ? 'replicas' : 'metadata',
    components: describeJavaProduct(KAFKA.title, KAFKA.kind, 'kafka-clients'),
    imageNeeds: { ...javaServer(KAFKA.kind), ...(settings.tls && programs('openssl')) },
    environment: {
      NODE_ID: String(member.id),
      WATCHER_PORT: String(WATCHER_PORTS[role]),
      HEAP_MIB: String(heapMiBOf(memoryMiB[role])),
      ...(role === 'broker' ? { REPLICATION_PORT: String(KAFKA_PORTS.inner) } : {}),
      // A compiled module could outlive its source, which a deploy replaces.
      PYTHONDONTWRITEBYTECODE: '1',
    },
    healthCheck: { command: ['/bin/bash', '-c', `exec 3<>/dev/tcp/${member.address}/${ports[0].from}`] },
    // A broker hands over its partitions and flushes them. After a kill it checks its logs at the next start.
    stopTimeoutSeconds: 120,
    reservedMemoryMiB: memoryMiB[role],
    files: [
      shownBySetting(privateFile(PROPERTIES, server.serverProperties, effect, 'kafka')),
      readableFile('/etc/kafka/log4j2.properties', renderLog4j2Properties(settings.logFormat), 'restart'),
      readableFile('/etc/kafka/cluster.json', server.clusterJson, 'none'),
    ],
    scripts: listScripts('kafka'),
    secrets: [
      {
        name: INNER_PASSWORD,
        secret: settings.innerPassword,
        form: INNER_PASSWORD_FORM,
        onChange: 'full-stop',
      },
    ],
    ports: [...ports, tcpPort(`${role}-watcher`, WATCHER_PORTS[role], 'group')],
    operations: {
      status: [NODE, 'status'],
      ready: [NODE, 'ready'],
      progress: [NODE, 'progress'],
      mayStop: [NODE, 'may-stop'],
      ...(role === 'controller' ? { leads: [NODE, 'leads'] } : {}),
      check: [NODE, 'check'],
      upgrade: [NODE, 'upgrade', version.line],
      describe: [NODE, 'describe'],
      failures: javaFailures(settings.logFormat),
    },
  });
}

/** Lets a broker run cluster-wide commands and apply dynamic properties. */
export function withDeclarations(
  broker: ServiceSpec,
  declaredJson: string,
  passwords: ServiceSpec['secrets'],
  recordKey: ISecret,
): ServiceSpec {
  return {
    ...broker,
    files: [
      ...broker.files,
      shownByItem(readableFile('/etc/kafka/declared.json', declaredJson, 'none'), ['properties']),
    ],
    restartCauseFiles: [PROPERTIES],
    secrets: [...broker.secrets, ...passwords, { name: 'record-key', secret: recordKey }],
    operations: {
      ...broker.operations,
      remember: [NODE, 'remember'],
      reload: [NODE, 'reload'],
      lostByRestart: [NODE, 'lost-by-restart'],
      restartCause: [NODE, 'restart-cause'],
    },
  };
}

/** Lets a dedicated controller run `CHECK_TOPICS`. The diff shows the topics only with the brokers. */
export function withTopicCheck(controller: ServiceSpec, topicsJson: string): ServiceSpec {
  return {
    ...controller,
    files: [
      ...controller.files,
      { ...readableFile('/etc/kafka/declared.json', topicsJson, 'none'), shownAs: {} },
    ],
  };
}

/** Adds a server's certificates. A broker reloads its client-facing certificate without a restart. */
export function withKafkaCertificates(
  server: ServiceSpec,
  { member, settings }: Pick<KafkaService, 'member' | 'settings'>,
  listeners: readonly ClientListener[],
): ServiceSpec {
  const { tls } = settings;
  const certificates: ServedCertificate[] = [];
  if (tls !== undefined && listeners.length > 0) {
    certificates.push({
      ...clientCertificate(tls, [member.address]),
      names: certificateNames(listeners),
      path: '/etc/kafka/tls.pem',
      onChange: 'reload',
      traits: ['java'],
      ports: listeners.map(({ port }) => port),
    });
  }
  if (tls?.betweenNodes !== undefined) {
    const ports = [listeners.length > 0 ? KAFKA_PORTS.inner : KAFKA_PORTS.controller];
    certificates.push(
      interNodeCertificate(tls.betweenNodes, {
        ports,
        onChange: 'restart',
        traits: ['java'],
        owner: 'kafka',
      }),
    );
  }
  if (certificates.length === 0) return server;
  return withCertificates(server, member.address, certificates);
}
