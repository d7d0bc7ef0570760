import { assertLimits } from '../core/config/limits';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { MAX_HOSTS_PER_BLOCK } from '../core/model/network/addresses';
import { Problems } from '../core/model/options/problem-collector';
import { assertInteger } from '../core/model/options/values';
import { compareSeries } from '../core/model/product/series';
import { CommonSettings } from '../core/server-group';
import { Directive, givenDirectives, numberIn, valueIn } from './config/directives';
import { ValkeyReplicationProps } from './replication-props';
import { assertHostsTrust } from './trust-check';
import { ValkeyVersion } from './version';

/** After the loss of one host, a primary, its replica and a majority of the sentinels are left. */
const MIN_HOSTS = 3;

/** The checked options of a replication, with their defaults. */
export interface ReplicationSettings extends CommonSettings<ValkeyVersion> {
  readonly hosts: number;
  readonly memoryMiB: number;
  readonly downAfterMilliseconds: number;
  readonly directives: readonly Directive[];
}

/** @throws ValidationError for an option that is out of range, or that contradicts another */
export function settingsOf(
  subject: ErrorSubject,
  props: ValkeyReplicationProps,
  common: CommonSettings<ValkeyVersion>,
): ReplicationSettings {
  const { hosts = MIN_HOSTS, memoryMiB = 1024, downAfterMilliseconds = 5000 } = props;
  assertLimits(subject, { memoryMiB });
  assertHosts(subject, hosts);
  assertHostsTrust(subject, common.tls);
  assertPrimaryName(subject, props.primaryName);
  assertInteger(subject, 'downAfterMilliseconds', downAfterMilliseconds, 500, 600_000);
  const directives = Problems.gather(subject, (problems) =>
    directivesOf(problems, { ...props, tls: common.tls }, hosts),
  );
  if (common.logFormat === 'json') assertJsonLog(subject, common.version, directives);
  return { ...common, hosts, memoryMiB, downAfterMilliseconds, directives };
}

/**
 * Returns `min-replicas-to-write`. By default, the hosts that a writable primary does not reach are no
 * majority, so they cannot replace it.
 */
export function minReplicasOf({
  hosts,
  directives,
}: Pick<ReplicationSettings, 'hosts' | 'directives'>): number {
  return numberIn(directives, 'min-replicas-to-write') ?? Math.floor((hosts - 1) / 2);
}

function directivesOf(
  problems: Problems,
  props: Parameters<typeof givenDirectives>[1],
  hosts: number,
): readonly Directive[] {
  const directives = givenDirectives(problems, props);
  const needed = minReplicasOf({ hosts, directives });
  if (needed > hosts - 2) {
    problems.add(
      `min-replicas-to-write must leave one of ${hosts - 1} replicas to spare, or any restart stops all writes, got ${needed}: lower it, or add hosts`,
    );
  }
  return directives;
}

function assertJsonLog(
  subject: ErrorSubject,
  { line }: ValkeyVersion,
  directives: readonly Directive[],
): void {
  if (compareSeries(line, '9.0') < 0) {
    throw new ValidationError(
      subject,
      `logFormat json needs Valkey 9.0 or later, got version ${line}: ` +
        "use ValkeyVersion.V9_1 (version: '9.1' in YAML), or leave it out",
    );
  }
  const other = valueIn(directives, 'log-format') ?? 'json';
  if (other === 'json') return;
  throw new ValidationError(
    subject,
    `log-format follows from logFormat json, got "${other}": keep one of the two`,
  );
}

function assertPrimaryName(subject: ErrorSubject, name: string | undefined): void {
  if (name === undefined || /^\w[\w.-]{0,127}$/.test(name)) return;
  throw new ValidationError(
    subject,
    `primaryName must have 1 to 128 letters, digits and . _ -, got ${JSON.stringify(name)}`,
  );
}

function assertHosts(subject: ErrorSubject, hosts: number): void {
  if (hosts === 1 || hosts === 2) {
    throw new ValidationError(
      subject,
      `hosts must be 3 or more, since a new primary needs a replica and a majority of the sentinels, got ${hosts}: use 3`,
    );
  }
  assertInteger(subject, 'hosts', hosts, MIN_HOSTS, MAX_HOSTS_PER_BLOCK);
}
