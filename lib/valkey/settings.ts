import { assertLimits } from '../core/config/limits';
import { assertInteger } from '../core/config/values';
import { MOST_HOSTS } from '../core/model/addresses';
import { assertKeyFits, dateWarningOf, firstCertificateOf } from '../core/model/certificate';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { having } from '../core/model/option-kinds';
import { assertOptions, OptionNames } from '../core/model/options';
import { Refusals } from '../core/model/refusals';
import { assertSecret } from '../core/model/secret';
import { newerSeriesWarning } from '../core/model/series';
import { Directive, givenDirectives, numberIn } from './config/directives';
import { relianceWarnings } from './config/reliance';
import { OPTIONS } from './options.generated';
import { ValkeyReplicationProps, ValkeyTls } from './replication-props';
import { NEWEST_SERIES, ValkeyVersion } from './version';

/** Option names of `ValkeyReplicationProps`, to refuse misspelt ones. */
export const VALKEY_REPLICATION_PROPS: OptionNames<ValkeyReplicationProps> = {
  ...OPTIONS.ValkeyReplicationProps,
  version: having('isKnown', 'a ValkeyVersion, e.g. ValkeyVersion.V8_1', false),
};

/** After the loss of one host, a primary, its replica and a majority of the sentinels are left. */
const LEAST_HOSTS = 3;

/** The checked options of a replication, with their defaults. */
export interface ReplicationSettings {
  readonly version: ValkeyVersion;
  readonly hosts: number;
  readonly tls: ValkeyTls | undefined;
  readonly memoryMiB: number;
  readonly downAfterMilliseconds: number;
  readonly openFiles: number | undefined;
  readonly readyTimeoutSeconds: number;
  readonly directives: readonly Directive[];
}

/** @throws ValidationError for an option that is out of range, or that contradicts another */
export function settingsOf(subject: ErrorSubject, props: ValkeyReplicationProps): ReplicationSettings {
  const { version = ValkeyVersion.V8_1, hosts = LEAST_HOSTS, tls, memoryMiB = 1024, openFiles } = props;
  const { downAfterMilliseconds = 1500, readyTimeoutSeconds = 300 } = props;
  assertLimits(subject, { memoryMiB, openFiles, readyTimeoutSeconds });
  assertHosts(subject, hosts);
  assertInteger(subject, 'downAfterMilliseconds', downAfterMilliseconds, 500, 600_000);
  if (tls !== undefined) assertTls(subject, tls);
  assertOptions(subject, props.administrator, OPTIONS.ValkeyAdministrator, 'administrator');
  return {
    version,
    hosts,
    tls,
    memoryMiB,
    downAfterMilliseconds,
    openFiles,
    readyTimeoutSeconds,
    directives: Refusals.gather(subject, (refusals) => directivesOf(refusals, props, hosts)),
  };
}

/** Lists what may go wrong with `settings`, although they can be deployed. */
export function warningsOf(settings: ReplicationSettings): readonly string[] {
  const { version, tls, directives } = settings;
  return [
    version.isKnown ? undefined : newerSeriesWarning(version.toString(), NEWEST_SERIES),
    tls === undefined ? undefined : dateWarningOf('tls.certificate', tls.certificate),
    ...relianceWarnings(directives, settings),
  ].filter((warning) => warning !== undefined);
}

function directivesOf(
  refusals: Refusals,
  props: ValkeyReplicationProps,
  hosts: number,
): readonly Directive[] {
  const directives = givenDirectives(refusals, props);
  const needed = numberIn(directives, 'min-replicas-to-write') ?? 1;
  if (needed > hosts - 2) {
    refusals.add(
      `min-replicas-to-write must leave one of ${hosts - 1} replicas to spare, or any restart stops all writes, got ${needed}: lower it, or add hosts`,
    );
  }
  return directives;
}

function assertHosts(subject: ErrorSubject, hosts: number): void {
  if (hosts === 1 || hosts === 2) {
    throw new ValidationError(
      subject,
      `hosts must be 3 or more, since a new primary needs a replica and a majority of the sentinels, got ${hosts}: use 3`,
    );
  }
  assertInteger(subject, 'hosts', hosts, LEAST_HOSTS, MOST_HOSTS);
}

function assertTls(subject: ErrorSubject, tls: ValkeyTls): void {
  assertOptions(subject, tls, OPTIONS.ValkeyTls, 'tls');
  assertSecret(subject, 'tls.key', tls.key);
  assertKeyFits(subject, 'tls', firstCertificateOf(subject, 'tls.certificate', tls.certificate), tls.key);
}
