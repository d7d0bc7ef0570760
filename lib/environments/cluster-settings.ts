import { defined } from '../core/model/options';
import { ClusterSettings } from './cluster-schema';
import { EnvironmentSettings } from './settings-schema';

/** One entry of `clusters`. */
export interface NamedCluster {
  readonly name: string;
  readonly slot: number;
  readonly own: ClusterSettings;
  /** The environment as it would be with this cluster alone. */
  readonly settings: EnvironmentSettings;
}

/** Lists the clusters of an environment in the order of the file. */
export function clustersOf({ clusters = {}, ...environment }: EnvironmentSettings): readonly NamedCluster[] {
  return Object.entries(clusters).map(([name, own]) => {
    const { product, slot, hosts, instanceType, dataDiskGiB, frontEnd, clients, logFormat } = own;
    const version = 'version' in own ? own.version : undefined;
    const settings: EnvironmentSettings = {
      ...environment,
      architecture: product === 'rabbitmq' ? 'quorum' : product,
      ...defined({ hosts, instanceType, dataDiskGiB, frontEnd, clients, logFormat, version }),
      ...defined({ floatingAddress: own.floatingAddress }),
    };
    return { name, slot, own, settings };
  });
}

/**
 * Lists what is wrong within a cluster or beside the others.
 * Each problem begins with its path in the cluster.
 */
export function clusterProblems(cluster: NamedCluster, all: readonly NamedCluster[]): readonly string[] {
  const { slot, own, settings } = cluster;
  const [first = cluster] = all.filter((other) => other.slot === slot);
  const taken =
    first === cluster ? [] : [`slot: must be its own, got ${slot} like ${first.name}: name a free one`];
  const lacksKey = own.tls !== undefined && own.tls.key === undefined && settings.secrets === 'generated';
  const fetched = settings.machines === undefined ? ', or set secrets to kms or oos' : '';
  const key = lacksKey ? [`tls.key: is missing: name its PEM file${fetched}`] : [];
  return [...taken, ...key, ...referenceProblems(own)];
}

function referenceProblems(own: ClusterSettings): readonly string[] {
  switch (own.product) {
    case 'rabbitmq': {
      const way = 'declare it in exchanges, or name amq.default, which reaches every queue';
      const custom = (names: readonly string[] = []) => names.filter((name) => !name.startsWith('amq.'));
      return [
        ...Object.entries(own.queues ?? {}).flatMap(([queue, { bindings = {} }]) =>
          undeclared(
            `queues.${queue}.bindings`,
            custom(Object.keys(bindings)),
            own.exchanges,
            'add it to exchanges',
          ),
        ),
        ...Object.entries(own.users ?? {}).flatMap(([user, { produce, consume }]) => [
          ...undeclared(`users.${user}.produce`, custom(produce), own.exchanges, way),
          ...undeclared(`users.${user}.consume`, consume, own.queues, 'add it to queues'),
        ]),
      ];
    }
    case 'kafka':
    case 'rocketmq':
      return Object.entries<TopicRights>(own.users ?? {}).flatMap(([user, rights]) =>
        rightsProblems(`users.${user}`, rights, own.topics),
      );
    default:
      return [];
  }
}

type TopicRights = Readonly<
  Partial<Record<'produce' | 'consume' | 'groups' | 'transactionalIds', readonly string[] | undefined>>
>;

function rightsProblems(path: string, rights: TopicRights, topics: object | undefined): readonly string[] {
  const { produce = [], consume = [], groups, transactionalIds } = rights;
  return [
    ...undeclared(`${path}.produce`, produce, topics, 'add it to topics'),
    ...undeclared(`${path}.consume`, consume, topics, 'add it to topics'),
    ...(consume.length > 0 && groups === undefined
      ? [`${path}.groups: is missing: name the consumer groups that it joins`]
      : []),
    ...(consume.length === 0 && groups !== undefined
      ? [`${path}.consume: is missing: name the topics of its groups`]
      : []),
    ...(produce.length === 0 && transactionalIds !== undefined
      ? [`${path}.produce: is missing: name the topics of its transactions`]
      : []),
  ];
}

function undeclared(
  path: string,
  names: readonly string[] | undefined,
  declared: object | undefined,
  way: string,
): readonly string[] {
  return (names ?? [])
    .filter((name) => !Object.hasOwn(declared ?? {}, name))
    .map((name) => `${path}: must be declared, got ${name}: ${way}`);
}
