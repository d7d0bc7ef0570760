import { JsonValue } from '../config/definitions';
import { POLICY_KEYS } from '../declarations/policy-keys';
import { RabbitMqVersion } from '../versions/version';

/** Returns why a version does not support a policy key, or undefined if it does. */
export function whyUnavailable(version: RabbitMqVersion, key: string, value: JsonValue): string | undefined {
  if (key === 'queue-version' && value === 1 && !version.classicQueueVersions.includes(1))
    return `can only be 2 in RabbitMQ ${version.line}`;
  return POLICY_KEYS.get(key)?.unavailable?.(version);
}
