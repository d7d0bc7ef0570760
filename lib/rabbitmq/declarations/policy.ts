import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import { DefinitionValue, DefinitionValues, PolicyDefinition } from '../config/definitions';
import { assertCount } from '../numbers';
import { OPTIONS } from '../options.generated';
import { RabbitMqVersion } from '../versions/version';
import { DeclarationHost } from './declarations';
import { assertEntityName } from './entity-name';
import { NamePattern, patternText } from './pattern';
import { GENERATED_PREFIX, isGenerated } from './policy-entries';
import { POLICY_KEYS, PolicyTarget, policyTargets } from './policy-keys';
import { IVhost, resolveVhost } from './vhost';

/** Queues and exchanges that a policy applies to. Single types of queues: from 3.12. */
export type PolicyScope = 'all' | 'queues' | 'classic_queues' | 'quorum_queues' | 'streams' | 'exchanges';

/** Settings of a policy. */
export interface PolicyOptions {
  /** Vhost of the policy. @default '/' */
  readonly vhost?: IVhost | string;
  /**
   * Queues and exchanges to match: a regular expression such as `^orders\.`, or `{ names: ['jobs.v1'] }`. The
   * expression must mean the same in PCRE and JavaScript.
   */
  readonly pattern: NamePattern;
  /** @default 'all' */
  readonly applyTo?: PolicyScope;
  /** Keys and values as in `rabbitmqctl set_policy`, e.g. `{ 'message-ttl': 60000 }`. */
  readonly definition: DefinitionValues;
  /** Priority among policies that match: the highest wins, and a tie is rejected. @default 0 */
  readonly priority?: number;
}

const TARGETS: Readonly<Record<PolicyScope, readonly PolicyTarget[]>> = {
  all: ['classic', 'quorum', 'stream', 'exchange'],
  queues: ['classic', 'quorum', 'stream'],
  classic_queues: ['classic'],
  quorum_queues: ['quorum'],
  streams: ['stream'],
  exchanges: ['exchange'],
};

/**
 * Checks a policy and returns its definition.
 * @param unchecked further keys, which pass as they are
 * @param doubt runs each check of a setting that a broker accepts but that cannot work
 * @throws ValidationError for a bad pattern, or a key that this broker does not know
 */
export function policyDefinition(
  subject: ErrorSubject,
  host: DeclarationHost,
  name: string,
  options: PolicyOptions,
  unchecked: DefinitionValues = {},
  doubt = (check: () => void): void => {
    check();
  },
): PolicyDefinition {
  assertOptions(subject, options, OPTIONS.PolicyOptions);
  const vhost = resolveVhost(subject, options.vhost);
  const { applyTo = 'all', definition, priority = 0 } = options;
  assertEntityName(subject, 'name', name);
  if (isGenerated(name))
    throw new ValidationError(subject, `name must not begin with "${GENERATED_PREFIX}": choose another name`);
  const pattern = patternText(subject, 'pattern', options.pattern);
  assertScope(subject, host.version, applyTo);
  assertCount(subject, 'priority', priority, -2_147_483_648, 2_147_483_647);
  const entries = Object.entries(definition);
  if (entries.length + Object.keys(unchecked).length === 0) {
    throw new ValidationError(subject, 'definition must set something, got {}: name at least one key');
  }
  for (const [key, value] of entries) {
    assertKey(subject, host, key, value);
    doubt(() => {
      assertTarget(subject, host.version, applyTo, key);
    });
  }
  assertMirroring(subject, definition);
  doubt(() => {
    const copies = definition['ha-params'];
    if (typeof copies === 'number') assertCount(subject, 'ha-params', copies, 1, host.nodes);
    assertDeadLettering(subject, definition);
    assertOverflow(subject, applyTo, definition);
  });
  return { vhost, name, pattern, 'apply-to': applyTo, definition: { ...definition, ...unchecked }, priority };
}

function assertScope(subject: ErrorSubject, version: RabbitMqVersion, applyTo: string): void {
  assertOneOf(subject, 'applyTo', applyTo, Object.keys(TARGETS));
  if (['classic_queues', 'quorum_queues', 'streams'].includes(applyTo) && !version.policiesByQueueType) {
    throw new ValidationError(
      subject,
      `applyTo ${applyTo} comes with RabbitMQ 3.12, got version ${version.toString()}: use queues`,
    );
  }
}

function assertKey(
  subject: ErrorSubject,
  { version, plugins }: DeclarationHost,
  key: string,
  value: DefinitionValue,
): void {
  const rule = POLICY_KEYS.get(key);
  if (rule === undefined) {
    throw new ValidationError(
      subject,
      `definition has an unknown key "${key}": see "Policies" in RabbitMQ's documentation for the names`,
    );
  }
  const missing = rule.unavailable?.(version);
  if (missing !== undefined) {
    throw new ValidationError(subject, `${key} ${missing}, got version ${version.toString()}`);
  }
  if (rule.plugins !== undefined && !rule.plugins.some((plugin) => plugins.includes(plugin))) {
    throw new ValidationError(
      subject,
      `${key} needs the plugin ${rule.plugins.join(' or ')}: add it to plugins`,
    );
  }
  rule.check(subject, key, value, version);
}

function assertTarget(
  subject: ErrorSubject,
  version: RabbitMqVersion,
  applyTo: PolicyScope,
  key: string,
): void {
  const targets = policyTargets(key, version);
  if (!TARGETS[applyTo].some((target) => targets.includes(target))) {
    throw new ValidationError(
      subject,
      `${key} has no effect with applyTo ${applyTo}: it is for ${targets.join(', ')}`,
    );
  }
}

/** Checks `ha-params`, which is a number of nodes or a list of names, depending on `ha-mode`. */
function assertMirroring(subject: ErrorSubject, definition: DefinitionValues): void {
  const mode = definition['ha-mode'];
  const params = definition['ha-params'];
  if (mode === undefined && Object.keys(definition).some((key) => key.startsWith('ha-'))) {
    throw new ValidationError(subject, 'ha- keys need ha-mode, got none: add all or exactly');
  }
  if (mode === 'exactly' && typeof params !== 'number') {
    throw new ValidationError(
      subject,
      `ha-mode exactly needs ha-params, got ${JSON.stringify(params)}: a number of nodes`,
    );
  }
  if (mode === 'all' && params !== undefined) {
    throw new ValidationError(subject, `ha-mode all takes no ha-params, got ${params}: leave it out`);
  }
}

/**
 * Rejects an overflow that quorum queues replace by dropping the oldest message.
 * See rabbitmq-server pull request 16673.
 */
function assertOverflow(subject: ErrorSubject, applyTo: PolicyScope, { overflow }: DefinitionValues): void {
  if (overflow !== 'reject-publish-dlx' || applyTo !== 'quorum_queues') return;
  throw new ValidationError(
    subject,
    'overflow reject-publish-dlx is for classic queues only, got applyTo quorum_queues: use reject-publish',
  );
}

/** Checks that the keys for dead-lettering fit together. */
function assertDeadLettering(subject: ErrorSubject, definition: DefinitionValues): void {
  const { 'dead-letter-exchange': exchange, overflow = 'reject-publish' } = definition;
  const routingKey = definition['dead-letter-routing-key'];
  if (exchange === undefined && routingKey !== undefined) {
    throw new ValidationError(
      subject,
      `dead-letter-routing-key needs dead-letter-exchange, got ${JSON.stringify(routingKey)} alone: add the exchange`,
    );
  }
  if (definition['dead-letter-strategy'] !== 'at-least-once') return;
  if (overflow !== 'reject-publish') {
    throw new ValidationError(
      subject,
      'dead-letter-strategy at-least-once needs overflow reject-publish, ' +
        `got overflow ${overflow}: the broker would use at-most-once`,
    );
  }
}
