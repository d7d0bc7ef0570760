/** Limits what one team can take of a shared cluster. */
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { DefinitionsDocument, DefinitionValues, ParameterDefinition } from '../config/definitions';
import { assertCount } from '../numbers';
import { OPTIONS } from '../options.generated';

/** Limits of a vhost. A broker rejects what would exceed one, and closes or deletes nothing. */
export interface VhostLimits {
  /** Connections of all users to the vhost. @default none */
  readonly maxConnections?: number;
  /** Queues in the vhost, declared ones included. @default none */
  readonly maxQueues?: number;
}

/** Limits of a user in the whole cluster. A broker rejects what would exceed one, and closes nothing. */
export interface UserLimits {
  /** Connections of the user. @default none */
  readonly maxConnections?: number;
  /** Channels on all connections of the user. @default none */
  readonly maxChannels?: number;
}

const COMPONENT = 'vhost-limits';

/** Returns the parameter that sets the limits of a vhost, if it has any. @throws ValidationError */
export function renderVhostLimits(
  subject: ErrorSubject,
  vhost: string,
  limits: VhostLimits | undefined,
): ParameterDefinition | undefined {
  assertOptions(subject, limits, OPTIONS.VhostLimits, 'limits');
  const value = renderLimits(subject, limits);
  return value && { vhost, component: COMPONENT, name: 'limits', value };
}

/** Returns the limits of a user's definition, if it has any. @throws ValidationError for a bad one */
export function renderUserLimits(
  subject: ErrorSubject,
  limits: UserLimits | undefined,
): DefinitionValues | undefined {
  assertOptions(subject, limits, OPTIONS.UserLimits, 'limits');
  return renderLimits(subject, limits);
}

/** Rejects 0, since `max-connections: 0` is how a user is locked out by hand. */
function renderLimits(
  subject: ErrorSubject,
  limits: VhostLimits | UserLimits = {},
): DefinitionValues | undefined {
  const given: readonly [string, number][] = Object.entries(omitUndefined(limits));
  for (const [name, value] of given) assertCount(subject, `limits.${name}`, value, 1);
  const values = given.map(([name, value]) => [name.replace('max', 'max-').toLowerCase(), value] as const);
  return values.length === 0 ? undefined : Object.fromEntries(values.toSorted());
}

/** @throws ValidationError for a vhost that declares more queues than its limit allows */
export function assertQueueLimits(
  { parameters = [], queues }: DefinitionsDocument,
  subjectOf: (kind: string, name: string) => ErrorSubject,
): void {
  const byVhost = Map.groupBy(queues, ({ vhost }) => vhost);
  for (const { vhost, value } of parameters.filter(({ component }) => component === COMPONENT)) {
    const limit = Number((value as DefinitionValues)['max-queues']);
    const count = byVhost.get(vhost)?.length ?? 0;
    // A negative limit is none, or is a token.
    if (limit >= 0 && count > limit) {
      throw new ValidationError(
        subjectOf('vhost', vhost),
        `limits.maxQueues must allow its ${count} declared queues, got ${limit}: raise it`,
      );
    }
  }
}
