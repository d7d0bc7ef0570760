import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { LIMITS } from '../../core/model/input-limits';
import { assertOptions, nameOf, omitUndefined } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import { removalOf, RemovalOptions } from '../../core/model/product/removal-policy';
import { VhostDefinition } from '../config/definitions';
import { settingsOf } from '../config/extra-conf';
import { OPTIONS } from '../options.generated';
import { assertEntityName, assertTag, assertTextUpTo } from './entity-name';
import { VhostLimits } from './limits';

/** Types of queues. */
export type QueueType = 'quorum' | 'classic' | 'stream';

export const QUEUE_TYPES: readonly QueueType[] = ['quorum', 'classic', 'stream'];

/** The vhost that every cluster has. */
export const DEFAULT_VHOST = '/';

/** The result of `addVhost` or `vhost`. */
export interface IVhost {
  readonly kind: 'vhost';
  readonly name: string;
}

/** Returns the name of the vhost in an option. @throws ValidationError for anything but a name or handle */
export function resolveVhost(subject: ErrorSubject, vhost: IVhost | string = DEFAULT_VHOST): string {
  return nameOf(subject, 'vhost', vhost);
}

/** Settings of a vhost. */
export interface VhostOptions extends RemovalOptions {
  /** Text that the management UI shows for the vhost. @default none */
  readonly description?: string;
  /** Tags for searching. @default none */
  readonly tags?: readonly string[];
  /**
   * Type of a queue that a client or `Vhost.addQueue` declares without one.
   * @default the cluster's `defaultQueueType`
   */
  readonly defaultQueueType?: QueueType;
  /** Limits of connections and queues. @default none */
  readonly limits?: VhostLimits;
}

/** Checks a vhost and returns its definition. @throws ValidationError for a bad name, text or type */
export function vhostDefinition(subject: ErrorSubject, name: string, options: VhostOptions): VhostDefinition {
  assertOptions(subject, options, OPTIONS.VhostOptions);
  const { description = '', tags = [], defaultQueueType } = options;
  assertEntityName(subject, 'name', name);
  assertTextUpTo(subject, 'description', description, LIMITS.descriptionBytes);
  for (const tag of tags) assertTag(subject, tag);
  if (defaultQueueType !== undefined) assertOneOf(subject, 'defaultQueueType', defaultQueueType, QUEUE_TYPES);
  const type = omitUndefined({ default_queue_type: defaultQueueType });
  const texts = { description, tags: [...tags] };
  const removal = removalOf(subject, options);
  if (name === DEFAULT_VHOST && removal.removalPolicy !== undefined) {
    throw new ValidationError(
      subject,
      "the vhost / cannot be deleted, got removalPolicy 'delete': leave it out",
    );
  }
  return { name, ...texts, metadata: { ...texts, ...type }, ...removal };
}

/** Adds the vhost of the line `default_vhost`. A broker that has definitions does not create it. */
export function withDefaultVhost(
  vhosts: readonly VhostDefinition[],
  extraLines: readonly string[] = [],
): readonly VhostDefinition[] {
  const name = settingsOf(extraLines).get('default_vhost') ?? DEFAULT_VHOST;
  if (vhosts.some((vhost) => vhost.name === name)) return vhosts;
  return [...vhosts, vhostDefinition('default_vhost', name, {})];
}
