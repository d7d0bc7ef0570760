import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import { DefinitionValues, ParameterDefinition } from '../config/definitions';
import { OPTIONS } from '../options.generated';
import { RabbitMqVersion } from '../versions/version';
import { DeclarationHost } from './declarations';
import { policyDefinition, PolicyOptions } from './policy';
import { OPERATOR_POLICY } from './policy-entries';

/** Settings of an operator policy. */
export interface OperatorPolicyOptions extends Omit<PolicyOptions, 'applyTo' | 'definition'> {
  /** Queues that the policy applies to. @default 'queues' */
  readonly applyTo?: 'queues' | 'classic_queues' | 'quorum_queues' | 'streams';
  /** Keys and values as in `rabbitmqctl set_operator_policy`, e.g. `{ 'max-length': 100000 }`. */
  readonly definition: DefinitionValues;
}

const SCOPES = ['queues', 'classic_queues', 'quorum_queues', 'streams'];
const LENGTH_KEYS = ['max-length', 'max-length-bytes'];
const KEYS = ['delivery-limit', 'expires', ...LENGTH_KEYS, 'message-ttl'];
const KEYS_SINCE_3_13 = [
  'ha-mode',
  'ha-params',
  'ha-sync-mode',
  'overflow',
  'queue-version',
  'target-group-size',
];

/**
 * Checks an operator policy, and returns the parameter that sets it.
 * @throws ValidationError as for a policy, and for a key that operator policies cannot have
 */
export function operatorPolicyParameter(
  subject: ErrorSubject,
  host: DeclarationHost,
  name: string,
  options: OperatorPolicyOptions,
): ParameterDefinition {
  assertOptions(subject, options, OPTIONS.OperatorPolicyOptions);
  const { applyTo = 'queues', definition } = options;
  assertOneOf(subject, 'applyTo', applyTo, SCOPES);
  const known = listKeys(host.version);
  for (const key of Object.keys(definition)) assertOneOf(subject, 'a key of definition', key, known);
  const isBounded = applyTo !== 'streams' && LENGTH_KEYS.some((key) => key in definition);
  if (isBounded && !known.includes('overflow')) {
    throw new ValidationError(
      subject,
      `a length limit would drop the oldest messages before RabbitMQ 3.13, got version ${host.version.toString()}: ` +
        'use addPolicy (policies in YAML) with overflow',
    );
  }
  // A broker's default would drop the oldest messages, which the queue's owner has not asked for.
  const safe = { ...(isBounded && { overflow: 'reject-publish' }), ...definition };
  const policy = policyDefinition(subject, host, name, { ...options, applyTo, definition: safe });
  const { vhost, name: _name, ...value } = policy;
  return { vhost, component: OPERATOR_POLICY, name, value };
}

function listKeys(version: RabbitMqVersion): readonly string[] {
  return version.isAtLeast(3, 13) ? [...KEYS, ...KEYS_SINCE_3_13] : KEYS;
}
