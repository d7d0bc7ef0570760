/**
 * Three brokers and three controllers as they are typically set up by hand: with Kafka's default settings and
 * the JVM options of its start scripts.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { engineImages } from '../scripts/engine-images';
import { kafkaTool } from '../test/e2e/kafka/administration';
import { KafkaLogin } from '../test/e2e/kafka/client-process';
import { eventually, must, run } from './command';
import { PREFIX } from './names';

const NAME = `${PREFIX}by-hand`;
const NETWORK = '172.26.25';
const NUMBERS = [1, 2, 3];
/** The defaults of `KafkaCluster`. */
const HEAP_MIB = { broker: 512, controller: 256 };
/** The JVM options of `kafka-run-class.sh`. */
const JAVA =
  '-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15';
const LOG = '-Dlog4j2.level=INFO';

type Role = keyof typeof HEAP_MIB;

/**
 * Starts the cluster, with a topic of three partitions. Returns the credentials of a user who may write to
 * the topic.
 */
export async function startHandWrittenKafka(topic: string): Promise<KafkaLogin> {
  const [password, appPassword] = [randomId(), randomId()];
  const voters = NUMBERS.map(
    (number) => `${100 + number}@${addressOf('controller', number)}:9093:${randomId()}`,
  );
  const format = ['format', '--config', '/tmp/server.properties', '--cluster-id', randomId()];
  const first = [
    ...['--initial-controllers', voters.join(',')],
    ...['--add-scram', `SCRAM-SHA-512=[name=admin,password=${password}]`],
    ...['--add-scram', `SCRAM-SHA-512=[name=app,password=${appPassword}]`],
  ];
  await must('docker', ['network', 'create', `--subnet=${NETWORK}.0/24`, NAME]);
  // A broker that starts during the first elections may fail to register.
  await Promise.all(
    NUMBERS.map((number) =>
      start('controller', number, controllerLines(number, password), [...format, ...first]),
    ),
  );
  await Promise.all(NUMBERS.map((number) => start('broker', number, brokerLines(number, password), format)));
  const servers = NUMBERS.map((number) => `${addressOf('broker', number)}:9092`);
  const administrator = { servers, user: 'admin', password };
  await kafkaTool(administrator, 'TopicCommand', '--create', '--topic', topic);
  await kafkaTool(
    administrator,
    'AclCommand',
    '--add',
    '--allow-principal=User:app',
    '--producer',
    '--topic',
    topic,
  );
  return { servers, user: 'app', password: appPassword };
}

/** Starts a server, and waits until it logs that it has started. */
async function start(
  role: Role,
  number: number,
  lines: readonly string[],
  format: readonly string[],
): Promise<void> {
  const heap = `-Xms${HEAP_MIB[role]}m -Xmx${HEAP_MIB[role]}m`;
  const script = [
    'set -ef',
    'echo "$PROPERTIES" >/tmp/server.properties',
    'echo "kafka.tools.StorageTool $FORMAT" >/tmp/format',
    'java -XX:TieredStopAtLevel=1 -cp /opt/kafka/lib/* @/tmp/format',
    `exec java ${heap} ${JAVA} ${LOG} -cp /opt/kafka/lib/* kafka.Kafka /tmp/server.properties`,
  ];
  const words = [
    ...['run', '--detach', `--name=${NAME}-${role}-${number}`, '--user=kafka', '--volume=/var/lib/kafka'],
    ...[`--network=${NAME}`, `--ip=${addressOf(role, number)}`],
    ...['--env=PROPERTIES', '--env=FORMAT', '--entrypoint=sh', engineImages().kafka, '-c', script.join('\n')],
  ];
  await must('docker', words, { env: { PROPERTIES: lines.join('\n'), FORMAT: format.join(' ') } });
  await eventually(`${role} ${number} by hand starts`, 300, async () => {
    await setTimeout(1000);
    const { output } = await run('docker', ['logs', `${NAME}-${role}-${number}`]);
    return output.includes('Kafka Server started') ? true : undefined;
  });
}

function controllerLines(number: number, password: string): string[] {
  return [
    ...commonLines(password),
    'process.roles=controller',
    `node.id=${100 + number}`,
    `listeners=CONTROLLER://${addressOf('controller', number)}:9093`,
    'sasl.enabled.mechanisms=PLAIN',
    'num.partitions=3',
    'default.replication.factor=3',
    'min.insync.replicas=2',
  ];
}

function brokerLines(number: number, password: string): string[] {
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule';
  return [
    ...commonLines(password),
    'process.roles=broker',
    `node.id=${number}`,
    `listeners=BROKER://${addressOf('broker', number)}:9092`,
    'inter.broker.listener.name=BROKER',
    'sasl.enabled.mechanisms=SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512',
    `listener.name.broker.scram-sha-512.sasl.jaas.config=${module} required username="admin" password="${password}";`,
  ];
}

function commonLines(password: string): string[] {
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule';
  const controllers = NUMBERS.map((number) => `${addressOf('controller', number)}:9093`);
  return [
    `controller.quorum.bootstrap.servers=${controllers.join(',')}`,
    'controller.listener.names=CONTROLLER',
    'listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,BROKER:SASL_PLAINTEXT',
    'sasl.mechanism.controller.protocol=PLAIN',
    `listener.name.controller.plain.sasl.jaas.config=${module} required username="admin" password="${password}" user_admin="${password}";`,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:admin',
    'log.dirs=/var/lib/kafka/data',
  ];
}

function addressOf(role: Role, number: number): string {
  return `${NETWORK}.${role === 'broker' ? 1 : 2}${number}`;
}

/**
 * Generates a Kafka id: 16 bytes in base64. It begins with a letter, because a leading dash would be parsed
 * as an option.
 */
function randomId(): string {
  return `A${randomBytes(16).toString('base64url').slice(1)}`;
}
