import { describeJavaProduct } from '../core/model/hosts/components';
import { javaServer, programs } from '../core/model/hosts/image-needs';
import { privateFile, readableFile, serverService } from '../core/model/hosts/server-service';
import { ServiceSpec } from '../core/model/hosts/service';
import { shownBySetting } from '../core/model/hosts/shown-parts';
import { clientPort, tcpPort } from '../core/model/network/ports';
import { Login } from '../core/model/secrets/login';
import { SecretForm } from '../core/model/secrets/secret-form';
import { ResolvedTls } from '../core/model/tls/tls';
import { listScripts } from '../core/node/archive';
import { javaFailures } from '../core/node/java-failure';
import {
  clientCertificate,
  interNodeCertificate,
  ServedCertificate,
  withCertificates,
} from '../core/tls/served-certificate';
import { heapMiBOf } from './config/heap';
import { INNER_PASSWORD, passwordNameOf, renderJaasConf } from './config/jaas-conf';
import { renderLogbackXml } from './config/logback-xml';
import { plainPortOf } from './config/zoo-cfg';
import { ZOOKEEPER_PORTS } from './ports';
import { NODE, ZOOKEEPER } from './product';
import { ZooKeeperSettings } from './settings';

/** A password is a quoted string in a JAAS file, in which Java expands backslashes and `${…}`. */
const PASSWORD_FORM: SecretForm = {
  pattern: String.raw`[!#%-\x5b\x5d-~]+`,
  rule: 'must be printable ASCII without whitespace, double quotes, backslashes and dollar signs',
};

/** Holds what all members of an ensemble have in common. */
export interface ZooKeeperServers {
  readonly settings: ZooKeeperSettings;
  /** The administrator is among them. */
  readonly users: readonly Login[];
  readonly zooCfg: string;
  readonly ensembleJson: string;
}

/** Describes the container of the member with the server id `id`. */
export function memberService(servers: ZooKeeperServers, id: number, address: string): ServiceSpec {
  const { tls } = servers.settings;
  const service = plainService(servers, id);
  return tls === undefined ? service : withZooKeeperCertificates(service, address, tls);
}

function plainService(servers: ZooKeeperServers, id: number): ServiceSpec {
  const { innerPassword, logFormat, memoryMiB, tls } = servers.settings;
  const port = plainPortOf(tls);
  return serverService(ZOOKEEPER, servers.settings, {
    stores: 'replicas',
    components: describeJavaProduct(ZOOKEEPER.title, ZOOKEEPER.kind, 'zookeeper'),
    imageNeeds: { ...javaServer(ZOOKEEPER.kind), ...(tls && programs('openssl')) },
    environment: {
      SERVER_ID: String(id),
      HEAP_MIB: String(heapMiBOf(memoryMiB)),
      // A compiled module could outlive its source, which a deploy replaces.
      PYTHONDONTWRITEBYTECODE: '1',
    },
    healthCheck: {
      command: ['/bin/bash', '-c', `exec 3<>/dev/tcp/127.0.0.1/${port} && printf srvr >&3 && grep ^Mode <&3`],
      timeoutSeconds: 10,
    },
    stopTimeoutSeconds: 30,
    reservedMemoryMiB: memoryMiB,
    files: [
      shownBySetting(readableFile('/etc/zookeeper/zoo.cfg', servers.zooCfg, 'restart')),
      privateFile('/etc/zookeeper/jaas.conf', renderJaasConf(servers.users), 'restart', 'zookeeper'),
      readableFile('/etc/zookeeper/logback.xml', renderLogbackXml(logFormat), 'restart'),
      readableFile('/etc/zookeeper/ensemble.json', servers.ensembleJson, 'none'),
    ],
    scripts: listScripts('zookeeper'),
    secrets: [
      { name: INNER_PASSWORD, secret: innerPassword, form: PASSWORD_FORM, onChange: 'full-stop' },
      ...servers.users.map((user) => ({
        name: passwordNameOf(user),
        secret: user.password,
        form: PASSWORD_FORM,
      })),
    ],
    ports: [
      clientPort('zookeeper', ZOOKEEPER_PORTS.clients, !servers.settings.anonymousClients),
      tcpPort('quorum', ZOOKEEPER_PORTS.quorum, 'group'),
      tcpPort('election', ZOOKEEPER_PORTS.election, 'group'),
      tcpPort('founding', ZOOKEEPER_PORTS.founding, 'group'),
    ],
    ...(port === ZOOKEEPER_PORTS.clients ? {} : { localPorts: [port] }),
    operations: {
      status: [NODE, 'status'],
      ready: [NODE, 'ready'],
      progress: [NODE, 'progress'],
      mayStop: [NODE, 'may-stop'],
      leads: [NODE, 'leads'],
      check: [NODE, 'check'],
      describe: [NODE, 'describe'],
      failures: javaFailures(logFormat),
    },
  });
}

/** Gives a member its certificates. It reads the one for clients anew for each connection. */
function withZooKeeperCertificates(member: ServiceSpec, address: string, tls: ResolvedTls): ServiceSpec {
  const path = '/etc/zookeeper/tls.pem';
  const reload = [NODE, 'reload', path, '/run/zookeeper/tls.pem', ZOOKEEPER.kind];
  const { clients, election } = ZOOKEEPER_PORTS;
  const certificates: ServedCertificate[] = [
    { ...clientCertificate(tls, [address]), path, onChange: 'reload', traits: ['java'], ports: [clients] },
  ];
  if (tls.betweenNodes !== undefined) {
    const served = { ports: [election], owner: ZOOKEEPER.kind };
    certificates.push(
      interNodeCertificate(tls.betweenNodes, { ...served, onChange: 'restart', traits: ['java'] }),
    );
  }
  return withCertificates({ ...member, operations: { ...member.operations, reload } }, address, certificates);
}
