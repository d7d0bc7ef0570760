import { Annotations } from 'cdktf';
import { Construct } from 'constructs';
import { Peer } from '../../core/connections/peer';
import { Port } from '../../core/connections/port';
import { HostGroup, HostGroupProps } from '../../core/host-group';
import { ValidationError } from '../../core/model/errors';
import { describeJavaProduct } from '../../core/model/hosts/components';
import { GroupSpec, HostAlias } from '../../core/model/hosts/host';
import { programs } from '../../core/model/hosts/image-needs';
import { LogFormat } from '../../core/model/hosts/log-format';
import { privateFile, readableFile, SWITCHING_USER } from '../../core/model/hosts/server-service';
import { SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/hosts/service';
import { sidecarService } from '../../core/model/hosts/sidecar';
import { omitUndefined } from '../../core/model/options/options';
import { ProductMetrics } from '../../core/model/product/metrics';
import { SecretForm } from '../../core/model/secrets/secret-form';
import { javaFailures } from '../../core/node/java-failure';
import { NO_CLIENTS } from '../../core/operator-spec';
import { renderLog4j2Properties } from '../config/log4j2-properties';
import { KafkaAclOptions } from '../declarations/acl';
import { KafkaUser } from '../declarations/user';
import { KAFKA } from '../product';
import { heapMiBOf } from '../services';
import { MIRROR_METRICS } from './metrics';
import { assertSource, KafkaMirrorSettings, KafkaSource } from './options';
import { listMirrorScripts } from './program';
import { Flow, FlowEnd, FOLDER, matches, MirrorSide, ownNamesOf, renderMirrorProperties } from './properties';

const SOFTWARE = {
  kind: 'mirror',
  version: '4.3',
  label: 'MirrorMaker',
  look: 'proxy',
  versionIsChecked: false,
} as const;
const SCRIPT = `${SCRIPTS_DIRECTORY}/kafka-mirror`;
/** A password is a quoted string in a JAAS line inside Java properties. */
const PASSWORD_FORM: SecretForm = {
  pattern: String.raw`[ !#-\[\]-~]+`,
  rule: 'must consist of printable ASCII characters, without a double quote or a backslash',
};

/** The members of a `KafkaCluster` that a mirror uses. */
export interface IMirroredCluster extends Pick<HostGroup, 'connections' | 'ready'> {
  readonly bootstrapServers: readonly string[];
  readonly clientPort: number;
  addUser(name: string): KafkaUser;
  addAcl(user: string, options: KafkaAclOptions): void;
}

/** Holds what a mirror knows of a cluster of this library. */
export interface MirrorEnd {
  readonly cluster: IMirroredCluster;
  /** Is read at synth, when it is known which names the brokers' certificate needs. */
  readonly tls: FlowEnd['tls'];
}

/** Settings that a `KafkaMirror` gets from `addMirror`. */
export interface KafkaMirrorProps extends Pick<HostGroupProps, 'platform'> {
  readonly clusterName: string;
  readonly options: KafkaMirrorSettings & { readonly from?: unknown };
  readonly source: MirrorEnd | KafkaSource;
  readonly target: MirrorEnd;
  /** The replication factor of the topics that MirrorMaker creates. */
  readonly replicas: number;
  /** Lists the target's topics whose `partitions` the code sets. Is called at synth. @default none */
  readonly listTopicsWithPartitions?: () => readonly string[];
  /** Whether the target was watched before it got this mirror, which is then left out. @default false */
  readonly isAfterWatch?: boolean;
  readonly logFormat: LogFormat | undefined;
}

/**
 * MirrorMaker 2 on its own host. It stores its progress in the target cluster.
 *
 * The mirror compares both clusters every 20 s, and for each `status`:
 * - `N records to copy` is an upper bound. 0 means that every committed record that the source still has was
 *   copied.
 * - It is unhealthy if it cannot read a cluster, or if a topic with records to copy has not advanced for two
 *   minutes.
 * - It warns about a name that matches no readable topic, and about a group without an offset in the target.
 * - It warns, with an `addTopic` line, if the target has a different partition count, another
 *   `cleanup.policy`, a shorter retention or a lower `max.message.bytes`.
 *
 * Before a topic with records is first copied, the deploy fails with that line if the topic has too few
 * `partitions`, or differs in a setting that your code leaves out. A deploy that removes a mirror warns if it
 * was behind or failing. Add it again with the same name to copy the rest.
 */
export class KafkaMirror extends HostGroup {
  /** Its only host. An external source cluster must allow this address. */
  public readonly nodes: readonly HostAlias[];
  readonly #props: KafkaMirrorProps;
  readonly #flow: () => Flow;

  /** Call `KafkaCluster.addMirror` instead. @throws ValidationError for a bad name or option */
  public constructor(scope: Construct, name: string, props: KafkaMirrorProps) {
    const { options, source, target, platform, replicas } = props;
    const user = `${props.clusterName}-mirror-${name}`;
    super(scope, `mirror-${name}`, {
      platform,
      name: user,
      ...omitUndefined({ addresses: options.address === undefined ? undefined : [options.address] }),
    });
    this.#props = props;
    const { topics, groups = ['*'], tasks = 4 } = options;
    const isOwn = 'cluster' in source;
    if (!isOwn) assertSource(this, source);
    else if (source.cluster === target.cluster)
      throw new ValidationError(
        this,
        'from must be another cluster, got this one: name the one that has the messages',
      );
    const ends = { source: isOwn ? logIn(source, user) : () => source, target: logIn(target, user) };
    this.#flow = () => ({
      name,
      topics,
      groups,
      tasks,
      replicas,
      source: ends.source(),
      target: ends.target(),
    });
    const own = ownNamesOf(name);
    target.cluster.addAcl(user, {
      operations: ['All'],
      topics: [...topics, ...own.topics],
      groups: [...groups, ...own.groups, user],
    });
    if (isOwn) {
      source.cluster.addAcl(user, { operations: ['Read', 'DescribeConfigs'], topics });
      source.cluster.addAcl(user, { operations: ['Describe'], groups });
    }
    const clusters = [target.cluster, ...(isOwn ? [source.cluster] : [])];
    this.nodes = this.reserveHosts({ count: 1, kinds: [SOFTWARE.kind, KAFKA.kind] });
    this.place(clusters.map(({ ready }) => ready));
    // A rule for a security group does not hold across networks.
    for (const { connections, clientPort } of clusters)
      for (const { address } of this.nodes)
        connections.allowFrom(Peer.host(address), Port.tcp(clientPort), user);
    this.node.addValidation({
      validate: () => {
        if (props.isAfterWatch === true && !this.hasWatcher)
          Annotations.of(this).addWarning(
            'this mirror is not monitored: add it before its cluster is watched',
          );
        return [];
      },
    });
  }

  protected override specInputs(): unknown {
    return [this.#flow(), this.#props.listTopicsWithPartitions?.()];
  }

  protected override productMetrics(): ProductMetrics {
    return { ...super.productMetrics(), ...MIRROR_METRICS };
  }

  protected groupSpec(): GroupSpec {
    return {
      name: this.hostGroupName,
      hosts: this.nodes.map((host) => ({ ...host, aliases: [], services: [this.#service()] })),
      readyTimeoutSeconds: this.#props.options.readyTimeoutSeconds ?? KAFKA.readyTimeoutSeconds,
      // Shows the warnings at the end of a deploy too.
      joinedCommand: [SCRIPT, 'warnings'],
      operator: () => ({ ...NO_CLIENTS, warnings: [SCRIPT, 'warnings'] }),
    };
  }

  #service(): ServiceSpec {
    const [flow, { options, logFormat }] = [this.#flow(), this.#props];
    const { memoryMiB = 1024 } = options;
    const sized = (this.#props.listTopicsWithPartitions?.() ?? []).filter((topic) =>
      flow.topics.some((pattern) => matches(pattern, topic)),
    );
    const ends: readonly MirrorSide[] = ['source', 'target'];
    const service = sidecarService({
      name: SOFTWARE.kind,
      software: SOFTWARE,
      components: describeJavaProduct(SOFTWARE.label, 'kafka', 'connect-mirror'),
      imageNeeds: {
        ...programs('bash', 'java', 'setpriv'),
        MirrorMaker: 'ls /opt/kafka/lib/connect-mirror-*.jar',
      },
      command: [`${SCRIPTS_DIRECTORY}/run-as`, 'kafka', SCRIPT, 'run', this.hostGroupName],
      capabilities: SWITCHING_USER,
      reservedMemoryMiB: memoryMiB,
      environment: { HEAP_MIB: String(heapMiBOf(memoryMiB)), OWN_FOLDER: '/run/mirror' },
      scripts: listMirrorScripts(),
      files: [
        privateFile(`${FOLDER}/mirror.properties`, renderMirrorProperties(flow), 'restart', 'kafka'),
        readableFile(`${FOLDER}/topics-with-partitions`, sized.map((topic) => `${topic}\n`).join(''), 'none'),
        readableFile(`${FOLDER}/log4j2.properties`, renderLog4j2Properties(logFormat), 'restart'),
        ...ends.flatMap((end) => {
          const authority = flow[end].tls?.authority;
          return authority === undefined ? [] : [readableFile(`${FOLDER}/${end}.pem`, authority, 'restart')];
        }),
      ],
      secrets: ends.flatMap((end) => {
        const secret = flow[end].login?.password;
        return secret === undefined
          ? []
          : [{ name: `${end}-password`, secret, form: PASSWORD_FORM, onChange: 'restart' }];
      }),
      reports: [{ command: [SCRIPT, 'metrics'], everySeconds: 20 }],
      ready: [SCRIPT, 'ready'],
    });
    const rejection = { pattern: '^the mirror cannot start: (?<reason>.*)$', fatal: true };
    const operations = {
      ...service.operations,
      describe: [SCRIPT, 'describe'],
      failures: [rejection, ...javaFailures(logFormat)],
    };
    // It stores its progress when it stops.
    return { ...service, operations, stopTimeoutSeconds: 30 };
  }
}

/** Declares the mirror's user. Its servers are read at synth, since a front end may come later. */
function logIn(end: MirrorEnd, name: string): () => FlowEnd {
  const { cluster } = end;
  const { password } = cluster.addUser(name);
  return () => ({
    servers: cluster.bootstrapServers,
    login: { name, password },
    ...omitUndefined({ tls: end.tls }),
  });
}
