/** Lets unit tests read what a program declares on its clusters. */
import { IConstruct } from 'constructs';

/** A declared RabbitMQ queue. */
export interface DeclaredQueue {
  readonly vhost: string;
  readonly name: string;
  /** `quorum`, `classic` or `stream`. */
  readonly type: string;
}

/** What the code declares, each kind in the order of the declarations. */
export interface DeclaredObjects {
  /** Names of the users of all products, without the administrators. */
  readonly users: readonly string[];
  readonly queues: readonly DeclaredQueue[];
  /** Names of the Kafka and RocketMQ topics. */
  readonly topics: readonly string[];
}

type Source = () => Partial<DeclaredObjects>;

const sources = new WeakMap<IConstruct, Source[]>();

/** Makes `listDeclarations` include what `source` returns at that time. */
export function addDeclarationSource(construct: IConstruct, source: Source): void {
  sources.getOrInsert(construct, []).push(source);
}

/**
 * Lists the users, queues and topics that are declared in an app, a stack or a cluster.
 *
 * @example
 * assert.deepEqual(listDeclarations(stack).users, ['shop']);
 */
export function listDeclarations(scope: IConstruct): DeclaredObjects {
  const parts = scope.node
    .findAll()
    .flatMap((construct) => sources.get(construct) ?? [])
    .map((source) => source());
  return {
    users: parts.flatMap(({ users = [] }) => users),
    queues: parts.flatMap(({ queues = [] }) => queues),
    topics: parts.flatMap(({ topics = [] }) => topics),
  };
}
