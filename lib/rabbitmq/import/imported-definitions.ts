import { Annotations } from 'cdktf';
import { basename } from 'node:path';
import { ValidationError } from '../../core/model/errors';
import { defineKindByMember } from '../../core/model/options/option-kinds';
import { assertKind, assertOptions } from '../../core/model/options/options';
import { IVhost, resolveVhost } from '../declarations/vhost';
import { Exchange } from '../handles/destination';
import { DeclarationOwner } from '../handles/handle';
import { Queue } from '../handles/queue';
import { User } from '../handles/user';
import { Vhost } from '../handles/vhost';
import { OPTIONS } from '../options.generated';
import { Definitions } from './definitions';
import { FileImport } from './file-import';
import { AddDefinitionsOptions } from './options';
import { LeftOut, formatList } from './report';

/** The outcome of `addDefinitions`. Each method throws a `ValidationError` for an undeclared name. */
export interface ImportedDefinitions {
  /**
   * Everything in the file that is not imported. Synth also warns of items that change the brokers'
   * behaviour.
   * - Always: bindings of exclusive queues; queues and exchanges named `amq.…` or created by federation
   *   links; bindings and topic permissions of the default exchange; the global parameters `cluster_name` and
   *   `internal_cluster_id`, and those that record the last import.
   * - Policy keys that the version does not support, and a policy that has no key left and shields no queue.
   * - `x-max-priority` and `x-queue-version` of non-classic queues, and an initial number of replicas that
   *   exceeds the number of nodes.
   * - From RabbitMQ 4.0: the `ha-` keys of policies, and `ha-policy` of upstreams.
   * - From 4.3: transient queues, `x-queue-mode`, `x-queue-master-locator`, storage version 1, and
   *   `x-consumer-timeout` of classic queues.
   */
  readonly leftOut: readonly LeftOut[];
  /** The vhosts that the file declares or has queues in. */
  readonly vhosts: readonly Vhost[];
  /** The imported queues and streams, in the order of the file. */
  readonly queues: readonly Queue[];
  /** Returns a vhost. Here and below, the default vhost is that of the import's options, or `/`. */
  vhost(name?: string): Vhost;
  queue(name: string, vhost?: IVhost | string): Queue;
  exchange(name: string, vhost?: IVhost | string): Exchange;
  user(name: string): User;
}

const DEFINITIONS = defineKindByMember('unknownSections', 'what Definitions.fromFile(path) returns', true);

/** Declares the content of a file on `owner`. @throws ValidationError that lists every rejected item */
export function importDefinitions(
  owner: DeclarationOwner,
  definitions: Definitions,
  options: AddDefinitionsOptions,
): ImportedDefinitions {
  const { brokers } = owner;
  assertKind(brokers, 'definitions', DEFINITIONS, definitions);
  assertOptions(brokers, options, OPTIONS.AddDefinitionsOptions);
  const builder = owner.definitions();
  const work = new FileImport(owner, builder, definitions, options);
  const queuesBefore = builder.queueList().length;
  owner.declare(() => {
    work.run();
  });
  const { problems, warnings, leftOut } = work.report;
  const file = basename(definitions.path);
  if (problems.length > 0) {
    throw new ValidationError(
      brokers,
      `${file} has items that cannot be declared: change them, or name them in the option without, ` +
        `e.g. { without: { users: ['guest'] } }${formatList(problems)}`,
    );
  }
  // The stack may still declare a policy to replace one that it excludes.
  brokers.node.addValidation({
    validate: () => {
      const shortened = work.lifetimes.problems();
      return shortened.length === 0 ? [] : [`${file} would lose messages:${formatList(shortened)}`];
    },
  });
  if (warnings.length > 0) Annotations.of(brokers).addWarning(`${file}:${formatList(warnings)}`);
  const requireDeclared = (kind: string, name: string, exists: boolean): string => {
    if (exists) return name;
    throw new ValidationError(
      builder.subject(kind, name),
      `is not declared: see the names in ${file}, and leftOut`,
    );
  };
  const vhost = (given: IVhost | string = work.vhost): Vhost => {
    const name = resolveVhost(brokers, given);
    return new Vhost(owner, requireDeclared('vhost', name, builder.hasVhost(name)));
  };
  const queues = builder
    .queueList()
    .slice(queuesBefore)
    .map((queue) => new Queue(owner, queue.name, queue.vhost));
  const named = definitions.entries('vhosts').map(({ name }) => name as string);
  const vhosts = new Set([
    ...named.filter((name) => builder.hasVhost(name)),
    ...queues.map((queue) => queue.vhost),
  ]);
  return {
    leftOut,
    vhosts: [...vhosts].map(vhost),
    queues,
    vhost,
    queue: (name, within) => vhost(within).queue(name),
    exchange: (name, within) => vhost(within).exchange(name),
    user: (name) => new User(owner, requireDeclared('user', name, builder.users.has(name))),
  };
}
