import { describeJavaProduct } from '../core/model/hosts/components';
import { javaServer, programs } from '../core/model/hosts/image-needs';
import { LogFormat } from '../core/model/hosts/log-format';
import { readableFile, serverService } from '../core/model/hosts/server-service';
import {
  Command,
  FileSpec,
  PortSpec,
  SCRIPTS_DIRECTORY,
  ServiceOperations,
  ServiceSecret,
  ServiceSpec,
} from '../core/model/hosts/service';
import { omitUndefined } from '../core/model/options/options';
import { ISecret } from '../core/model/secrets/secret';
import { listScripts } from '../core/node/archive';
import { javaFailures } from '../core/node/java-failure';
import { INNER_PASSWORD, INNER_PASSWORD_FORM } from './config/broker-conf';
import { JSON_LOGBACK_XML, LOGBACK_PATH } from './config/logback-xml';
import { NODE, ROCKETMQ } from './product';
import { RocketMqVersion } from './version';

/** Where each server has its data. */
export const DATA_DIRECTORY = '/var/lib/rocketmq';
/** The commands that act on a whole cluster. */
export const GROUP_COMMANDS = {
  commandService: 'name-server',
  // A leaving group waits for its consumers, and fails by itself once they stall.
  limitSeconds: { joined: 1200, leave: 86_400 },
  joinedCommand: [NODE, 'joined'],
  degradedCommand: [NODE, 'degraded'],
  driftCommand: [NODE, 'drift'],
  leaveOnCancel: 'terminate',
} as const;
/** Where the entry point puts a copy of the configuration. */
const CONFIGURATION = '/run/rocketmq';
/**
 * Shares of a server's memory for Java's heap, and for the network buffers that a busy server fills.
 * The rest is for code, threads and so on.
 */
const SHARES = { heap: 0.45, direct: 0.3 } as const;

/**
 * Returns the command that prepares the cluster for losing hosts or brokers.
 * @param brokers the declared addresses, by group and host
 */
export function leaveCommand(brokers: object, minInSyncReplicas: number): Command {
  return ['env', `MIN_IN_SYNC=${minInSyncReplicas}`, NODE, 'leave', `--declared=${JSON.stringify(brokers)}`];
}

/** The build leaves the patch files in the image. Without them, RocketMQ loses and skips messages. */
const PATCHES = {
  'the patches of images/rocketmq': 'ls /opt/rocketmq/delivery.patch /opt/rocketmq/lost-messages.patch',
};

/** Returns how much of a server's memory its buffers may take. */
export function directMiB(memoryMiB: number): number {
  return Math.floor(memoryMiB * SHARES.direct);
}

/** The role of a server in the cluster. */
export type RocketMqRole = 'name-server' | 'broker' | 'proxy';

interface Program {
  readonly label: string;
  readonly main: string;
  readonly arguments: readonly string[];
}

const PROGRAMS: Readonly<Record<RocketMqRole, Program>> = {
  'name-server': {
    label: 'RocketMQ name server',
    main: 'org.apache.rocketmq.namesrv.NamesrvStartup',
    arguments: ['-c', `${CONFIGURATION}/name-server.conf`],
  },
  broker: {
    label: 'RocketMQ broker',
    main: 'org.apache.rocketmq.broker.BrokerStartup',
    arguments: ['-c', `${CONFIGURATION}/broker.conf`],
  },
  proxy: {
    label: 'RocketMQ proxy',
    main: 'org.apache.rocketmq.proxy.ProxyStartup',
    arguments: ['-pc', `${CONFIGURATION}/proxy.json`],
  },
};

/** A server of a cluster, as a service of a host. */
export interface RocketMqService {
  readonly role: RocketMqRole;
  /** Name of the host. */
  readonly host: string;
  /** A broker's group, which also names its service. */
  readonly group?: string;
  readonly version: RocketMqVersion;
  /** The port that it listens on once it is ready. */
  readonly port: number;
  readonly ports: readonly PortSpec[];
  readonly memoryMiB: number;
  readonly openFiles?: number;
  readonly logFormat?: LogFormat;
  readonly files: readonly FileSpec[];
  readonly innerPassword: ISecret;
  /** Secrets in addition to the inter-node password. @default none */
  readonly secrets?: readonly ServiceSecret[];
  /** Scripts in addition to the common ones. @default none */
  /** Operations in addition to the common ones. @default none */
  readonly operations?: Pick<
    ServiceOperations,
    'check' | 'upgrade' | 'reload' | 'remember' | 'lostByRestart'
  >;
}

/** Describes the container of one server. */
export function rocketMqService(server: RocketMqService): ServiceSpec {
  const { role, host, group, port, ports, memoryMiB, files, logFormat } = server;
  const { label, main, arguments: args } = PROGRAMS[role];
  return serverService(ROCKETMQ, server, {
    name: group ?? role,
    software: { label, look: role === 'proxy' ? 'proxy' : 'broker' },
    components: describeJavaProduct(ROCKETMQ.title, ROCKETMQ.kind, 'rocketmq-broker'),
    imageNeeds: {
      ...javaServer(ROCKETMQ.kind),
      ...PATCHES,
      ...(role === 'proxy' ? programs('openssl') : {}),
    },
    stores: role === 'broker' ? 'replicas' : 'metadata',
    arguments: args,
    environment: {
      ROLE: role,
      HOST_NAME: host,
      PORT: String(port),
      MAIN: main,
      HEAP_MIB: String(Math.floor(memoryMiB * SHARES.heap)),
      DIRECT_MIB: String(directMiB(memoryMiB)),
      ...omitUndefined({ BROKER_GROUP: group }),
    },
    healthCheck: { command: [`${SCRIPTS_DIRECTORY}/rocketmq-health`] },
    // A busy broker takes 15 s to flush. In 5.5.0, `TimerDequeueGetMessageService` may hang it for 90 s.
    // Killing it is safe by then: confirmed messages are in its files and its replicas.
    // A proxy with gRPC clients takes 30 s, its `grpcShutdownTimeSeconds`, to finish their open calls.
    stopTimeoutSeconds: 60,
    reservedMemoryMiB: memoryMiB,
    files: logFormat === 'json' ? [...files, readableFile(LOGBACK_PATH, JSON_LOGBACK_XML, 'restart')] : files,
    scripts: listScripts('rocketmq'),
    secrets: [
      { name: INNER_PASSWORD, secret: server.innerPassword, form: INNER_PASSWORD_FORM },
      ...(server.secrets ?? []),
    ],
    ports,
    operations: {
      status: [NODE, 'status'],
      ready: [NODE, 'ready'],
      describe: [NODE, 'describe'],
      ...(role === 'proxy' ? {} : { mayStop: [NODE, 'may-stop'], progress: [NODE, 'progress'] }),
      ...(role === 'broker' ? { beforeStop: [NODE, 'hand-over'], leads: [NODE, 'leads'] } : {}),
      ...server.operations,
      limitSeconds: { beforeStop: 600 },
      failures: javaFailures(logFormat),
    },
  });
}
