import { abbreviate } from '../../core/model/text/abbreviated-list';
import { nearest } from '../../core/model/text/nearest';
import { KafkaVersion } from '../version';
import {
  MISSING_NAMES_BY_SERIES,
  SHARED_PROPERTIES,
  BROKER_PROPERTIES,
  CONTROLLER_PROPERTIES,
  TOPIC_CONFIG_NAMES,
} from './known-properties';
import { RoleProperties } from './roles';

/** Kafka's authorizer reads these without defining them. */
const AUTHORIZER_PROPERTIES = ['super.users', 'allow.everyone.if.no.acl.found'];
const SERVER_PROPERTIES = [
  ...BROKER_PROPERTIES,
  ...CONTROLLER_PROPERTIES,
  ...SHARED_PROPERTIES,
  ...AUTHORIZER_PROPERTIES,
];
/** Matches what Kafka passes on to plugins, whatever follows. */
const PLUGIN_PREFIX = /^(?:config\.providers|metrics\.context|rsm\.config|rlmm\.config)\./;
/** Matches the prefix of a property for one of our listeners, and for one of its SASL mechanisms. */
const LISTENER_PREFIX =
  /^listener\.name\.(?:inner|controller|clients|forwarded)\.(?:(?:plain|scram-sha-512)\.)?/;
const MAX_NAMES = 20;

/** Warns about properties that no server reads. A plugin may read them, so they are not rejected. */
export function unknownPropertiesWarning(
  { broker, controller }: RoleProperties,
  version: KafkaVersion,
): string | undefined {
  const known = filterKnownNames(version, SERVER_PROPERTIES);
  const unknown = [...new Set([...broker, ...controller].map(({ name }) => name))].filter(
    (name) => !PLUGIN_PREFIX.test(name) && !known.includes(name.replace(LISTENER_PREFIX, '')),
  );
  if (unknown.length === 0) return undefined;
  return `${titleOf(version)} ignores ${formatUnknownNames(unknown, known)}: leave out what no plugin reads`;
}

/** Warns about topic configs that Kafka will reject in the deploy. */
export function unknownConfigsWarning(
  topic: string,
  names: readonly string[],
  version: KafkaVersion,
): string | undefined {
  const known = filterKnownNames(version, TOPIC_CONFIG_NAMES);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length === 0) return undefined;
  return `${titleOf(version)} rejects ${formatUnknownNames(unknown, known)} for topic ${topic}: leave it out`;
}

function filterKnownNames({ line }: KafkaVersion, names: readonly string[]): readonly string[] {
  const missing = MISSING_NAMES_BY_SERIES[line] ?? [];
  return names.filter((name) => !missing.includes(name));
}

function titleOf({ isKnown, line }: KafkaVersion): string {
  return `Kafka ${isKnown ? line : KafkaVersion.V4_4.line}`;
}

function formatUnknownNames(unknown: readonly string[], known: readonly string[]): string {
  const named = unknown.slice(0, MAX_NAMES).map((name) => {
    const meant = nearest(name, known);
    return meant === undefined ? name : `${name} (did you mean ${meant}?)`;
  });
  return abbreviate(named, MAX_NAMES, unknown.length);
}
