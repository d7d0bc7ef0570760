/**
 * Which changes by hand a policy keeps. rabbitmq-kept.test.ts runs the rows against the agent's decision, and
 * parsers/rabbitmq-kept.test.ts deploys them to a real broker.
 */
import { Fields, FlatPolicies, formatId } from '../../lib/rabbitmq/agent/policy-fields';

/** Policies by name. They match the queue `jobs` by default, and `operator` is an operator policy. */
export type Policies = Readonly<Record<string, Fields>>;

export interface KeptCase {
  readonly deployed: Policies;
  readonly byHand: Policies;
  /** @default as deployed */
  readonly inCode?: Policies;
  /** What the broker has after the next deploy. */
  readonly expected: Policies;
  /** Arguments of the queue. @default a quorum queue */
  readonly queue?: Readonly<Record<string, string | number>>;
}

export function flatten(vhost: string, policies: Policies): FlatPolicies {
  return new Map(
    Object.entries(policies).map(([name, fields]) => [
      formatId(name === 'operator' ? 'parameters' : 'policies', { vhost, name }),
      { pattern: '^jobs$', 'apply-to': 'queues', priority: 0, ...fields },
    ]),
  );
}

export const [LOW, HIGH] = [{ 'max-length': 100 }, { 'max-length': 100_000 }];
const TTL = { 'message-ttl': 600_000 };
const REJECTS = { overflow: 'reject-publish' };
const DEAD = { 'dead-letter-exchange': 'dead' };
const HARMLESS = { 'alternate-exchange': 'rest' };
const STREAM = { 'x-queue-type': 'stream' };

const keepAll = (deployed: Policies, byHand: Policies): KeptCase => ({ deployed, byHand, expected: byHand });
const keep = (deployed: Fields, byHand: Fields, expected = byHand): KeptCase => ({
  deployed: { a: deployed },
  byHand: { a: byHand },
  expected: { a: expected },
});
const revert = (deployed: Fields, byHand: Fields): KeptCase => keep(deployed, byHand, deployed);

export const KEPT_CASES: Readonly<Record<string, KeptCase>> = {
  'keeps a raised length': keep(LOW, HIGH),
  'keeps it for a classic queue that rejects': {
    ...keep({ ...LOW, ...REJECTS }, { ...HIGH, ...REJECTS }),
    queue: { 'x-queue-type': 'classic' },
  },
  'keeps a raised size, TTL and expiry': keep(
    { 'max-length-bytes': 9, ...TTL, expires: 600_000 },
    { 'max-length-bytes': 10, 'message-ttl': 600_001, expires: 600_001 },
  ),
  'keeps a removed limit': keep({ ...LOW, ...TTL }, TTL),
  'keeps a raised age': { ...keep({ 'max-age': '30h' }, { 'max-age': '2D' }), queue: STREAM },
  'reverts a lowered age': { ...revert({ 'max-age': '2D' }, { 'max-age': '30h' }), queue: STREAM },
  'keeps a raised delivery limit': keep({ 'delivery-limit': 3 }, { 'delivery-limit': 4 }),
  'keeps a removed delivery limit': keep({ ...LOW, 'delivery-limit': 3 }, LOW),
  'on existing brokers, reverts that if the default is lower': revert({ ...LOW, 'delivery-limit': 50 }, LOW),
  'on existing brokers, keeps unlimited deliveries': keep(LOW, { ...LOW, 'delivery-limit': -1 }),
  'keeps added dead letters and overflow': keep(LOW, { ...LOW, ...DEAD, ...REJECTS }),
  'keeps a changed overflow': keep({ ...LOW, overflow: 'drop-head' }, { ...LOW, ...REJECTS }),
  'keeps at-least-once with its overflow': keep(
    { ...DEAD, 'dead-letter-strategy': 'at-most-once' },
    { ...DEAD, ...REJECTS, 'dead-letter-strategy': 'at-least-once' },
  ),
  'reverts an overflow without a length': revert(TTL, { ...TTL, ...REJECTS }),
  'reverts lowered and added limits': revert(HIGH, { ...LOW, ...TTL }),
  'reverts a length that an argument overrides': { ...revert(LOW, HIGH), queue: { 'x-max-length': 100 } },
  'reverts a length that no queue has': revert({ ...LOW, pattern: '^x' }, { ...HIGH, pattern: '^x' }),
  'reverts the other fields': keep(
    { ...LOW, ...DEAD },
    { ...HIGH, ...TTL, 'apply-to': 'all', priority: 3, pattern: '^j' },
    { ...HIGH, ...DEAD },
  ),
  'keeps the last key of a definition': keep(LOW, HARMLESS),
  'keeps a pattern that spares the queue': keep(LOW, { ...LOW, pattern: '^other$' }),
  'keeps a scope that spares the queue': keep(LOW, { ...LOW, 'apply-to': 'exchanges' }),
  'keeps a length under a pattern that only PCRE reads': keep(LOW, { ...HIGH, pattern: '\\Ajobs' }, HIGH),
  'keeps a priority that shields the queue': keepAll(
    { a: HIGH, b: { ...LOW, priority: 1 } },
    { a: { ...HIGH, priority: 2 }, b: { ...LOW, priority: 1 } },
  ),
  'keeps a deletion': keepAll({ a: LOW }, {}),
  'keeps it if the policy would tie with a later one': keepAll({ a: LOW }, { b: HIGH }),
  'or with an earlier one': keepAll({ b: LOW }, { a: HIGH }),
  'restores the other keys of a deleted policy': {
    deployed: { a: { ...LOW, ...DEAD } },
    byHand: {},
    expected: { a: DEAD },
  },
  'restores a deleted policy without limits': { deployed: { a: DEAD }, byHand: {}, expected: { a: DEAD } },
  'keeps a raised operator policy': keepAll({ a: LOW, operator: LOW }, { a: HIGH, operator: HIGH }),
  'keeps a deleted operator policy': keepAll({ operator: LOW }, {}),
  'applies a value that the code changes': {
    ...keep(LOW, HIGH, { 'max-length': 200 }),
    inCode: { a: { 'max-length': 200 } },
  },
  'applies it to a deleted policy': {
    deployed: { a: HIGH },
    byHand: {},
    inCode: { a: LOW },
    expected: { a: LOW },
  },
  'keeps a value while the code changes another': {
    ...keep(LOW, HIGH, { ...HIGH, ...TTL }),
    inCode: { a: { ...LOW, ...TTL } },
  },
  'applies a new policy': { deployed: {}, byHand: { a: HIGH }, inCode: { a: LOW }, expected: { a: LOW } },
};
