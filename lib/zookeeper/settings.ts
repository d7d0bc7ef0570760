import { GivenProperty, givenProperties } from '../core/config/given-properties';
import { assertLimits } from '../core/config/limits';
import { assertInteger } from '../core/config/values';
import { assertKeyFits, dateWarningOf, firstCertificateOf } from '../core/model/certificate';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { having } from '../core/model/option-kinds';
import { assertOptions, OptionNames } from '../core/model/options';
import { Refusals } from '../core/model/refusals';
import { assertSecret } from '../core/model/secret';
import { newerSeriesWarning } from '../core/model/series';
import { describeValue } from '../core/model/unresolved';
import { DEFAULT_MEMORY_MIB, heapWarning, keptWritesWarning } from './config/heap';
import { unknownNameWarnings } from './config/known-properties';
import { tickWarnings } from './config/zoo-cfg';
import { ZooKeeperEnsembleProps, ZooKeeperTls } from './ensemble-props';
import { OPTIONS } from './options.generated';
import { assertUserName } from './user';
import { KNOWN_SERIES, ZooKeeperVersion } from './version';

/** Option names of `ZooKeeperEnsembleProps`, to refuse misspelt ones. */
export const ZOOKEEPER_ENSEMBLE_PROPS: OptionNames<ZooKeeperEnsembleProps> = {
  ...OPTIONS.ZooKeeperEnsembleProps,
  version: having('isKnown', 'a ZooKeeperVersion, e.g. ZooKeeperVersion.V3_9', false),
};

const LEAST_MEMORY_MIB = 256;
const OPEN_ACCESS =
  'anonymousClients is true: whoever reaches a member may read and change every znode that no ACL protects';

/** The checked options of an ensemble, with their defaults. */
export interface ZooKeeperSettings {
  readonly version: ZooKeeperVersion;
  readonly hosts: number;
  readonly administratorName: string;
  readonly anonymousClients: boolean;
  readonly tls: ZooKeeperTls | undefined;
  readonly memoryMiB: number;
  readonly openFiles: number | undefined;
  readonly readyTimeoutSeconds: number;
  readonly properties: readonly GivenProperty[];
}

/**
 * Reads the options, and notes each line or member that is no property.
 * @throws ValidationError for an option that is out of range
 */
export function settingsOf(refusals: Refusals, props: ZooKeeperEnsembleProps): ZooKeeperSettings {
  const { subject } = refusals;
  const { version = ZooKeeperVersion.V3_9, hosts = 3, anonymousClients = false, tls } = props;
  const { memoryMiB = DEFAULT_MEMORY_MIB, openFiles, readyTimeoutSeconds = 180 } = props;
  assertHosts(subject, hosts);
  assertLimits(subject, { openFiles, readyTimeoutSeconds });
  assertInteger(subject, 'memoryMiB', memoryMiB, LEAST_MEMORY_MIB, 1024 * 1024);
  if (tls !== undefined) assertTls(subject, tls);
  assertOptions(subject, props.administrator, OPTIONS.ZooKeeperAdministrator, 'administrator');
  const administratorName = props.administrator?.name ?? 'administrator';
  assertUserName(subject, administratorName);
  return {
    version,
    hosts,
    administratorName,
    anonymousClients,
    tls,
    memoryMiB,
    openFiles,
    readyTimeoutSeconds,
    properties: givenProperties(refusals, 'properties', props.properties, props.extraLines),
  };
}

/** Lists what may go wrong with `settings`, although they can be deployed. */
export function warningsOf(settings: ZooKeeperSettings): readonly string[] {
  const { version, anonymousClients, tls, memoryMiB, properties } = settings;
  return [
    version.isKnown ? undefined : newerSeriesWarning(version.toString(), KNOWN_SERIES),
    anonymousClients ? OPEN_ACCESS : undefined,
    tls === undefined ? undefined : dateWarningOf('tls.certificate', tls.certificate),
    heapWarning(memoryMiB, properties),
    keptWritesWarning(properties),
    ...tickWarnings(properties),
    ...unknownNameWarnings(properties),
  ].filter((warning) => warning !== undefined);
}

function assertHosts(subject: ErrorSubject, count: number): void {
  if (count === 3 || count === 5) return;
  throw new ValidationError(
    subject,
    `hosts must be 3 or 5, since a majority has to live, got ${describeValue(count)}: use 3 to survive one failure, or 5 for two`,
  );
}

function assertTls(subject: ErrorSubject, tls: ZooKeeperTls): void {
  assertOptions(subject, tls, OPTIONS.ZooKeeperTls, 'tls');
  assertSecret(subject, 'tls.key', tls.key);
  assertKeyFits(subject, 'tls', firstCertificateOf(subject, 'tls.certificate', tls.certificate), tls.key);
}
