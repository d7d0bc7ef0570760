import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { OPTIONS } from '../options.generated';
import { assertRocketMqName } from './names';

/** An allowed action. `Pub` sends and `Sub` receives. `Get` reads offsets, which pull consumers need. */
export type RocketMqAclAction = 'Pub' | 'Sub' | 'Get' | 'List' | 'Create' | 'Update' | 'Delete';

const ACTIONS: readonly RocketMqAclAction[] = ['Pub', 'Sub', 'Get', 'List', 'Create', 'Update', 'Delete'];

/** Permissions of a user. A name may end with the wildcard `*`. */
export interface RocketMqAclOptions {
  /** Topics, which need not be declared. A final `*` makes a prefix. @default none */
  readonly topics?: readonly string[];
  /** Consumer groups. A final `*` makes a prefix. @default none */
  readonly consumerGroups?: readonly string[];
  /** Allowed actions, at least one. */
  readonly actions: readonly RocketMqAclAction[];
}

/** A rule as the node scripts read it. */
export interface AclRule {
  /** e.g. `Topic:orders`. */
  readonly resource: string;
  readonly actions: readonly RocketMqAclAction[];
}

/** The rules of one grant. */
export interface Permissions {
  readonly user: string;
  readonly rules: readonly AclRule[];
}

/**
 * Turns `options` into one rule for each topic and consumer group.
 * @throws ValidationError for a bad name, an unknown action, or a rule without resources
 */
export function aclRules(
  subject: ErrorSubject,
  user: string,
  options: RocketMqAclOptions,
): readonly AclRule[] {
  assertOptions(subject, options, OPTIONS.RocketMqAclOptions);
  const { topics = [], consumerGroups = [], actions } = options;
  const unknown = actions.find((action) => !ACTIONS.includes(action));
  if (unknown !== undefined || actions.length === 0) {
    throw new ValidationError(
      subject,
      `actions of user ${user} must be some of ${ACTIONS.join(', ')}, got ${unknown ?? 'none'}`,
    );
  }
  for (const name of [...topics, ...consumerGroups])
    if (name !== '*') assertRocketMqName(subject, 'name in a rule', name.replace(/\*$/, ''));
  const resources = [
    ...topics.map((name) => `Topic:${name}`),
    ...consumerGroups.map((name) => `Group:${name}`),
  ];
  if (resources.length === 0) {
    throw new ValidationError(
      subject,
      `a rule of user ${user} must name topics or consumer groups, got none`,
    );
  }
  return resources.map((resource) => ({ resource, actions }));
}

/** Lets a user who may send also read the route of `TBW102`, which producers use for a new topic. */
export function withRouteOfNewTopics(rules: readonly AclRule[]): readonly AclRule[] {
  const template = 'Topic:TBW102';
  const sends = rules.some(({ actions }) => actions.includes('Pub'));
  if (!sends || rules.some(({ resource }) => resource === template)) return rules;
  return [...rules, { resource: template, actions: ['Get'] }];
}

/** Merges the rules for each resource, since RocketMQ keeps only one. */
export function mergeRulesByResource(rules: readonly AclRule[]): readonly AclRule[] {
  const byResource = new Map<string, readonly RocketMqAclAction[]>();
  for (const { resource, actions } of rules) {
    const earlier = byResource.get(resource) ?? [];
    byResource.set(resource, [...earlier, ...actions.filter((action) => !earlier.includes(action))]);
  }
  return [...byResource].map(([resource, actions]) => ({ resource, actions }));
}
