import { compareSeries } from '../../core/model/product/series';

/**
 * A condition that a cluster must meet before an upgrade step. rabbitmq_upgrade.erl checks it in the running
 * node.
 * - `feature_flags`: all stable flags are enabled, apart from Khepri's
 * - `khepri`, `no_khepri`: the metadata is in Khepri, or is not
 * - `no_mirrors`: no policy has `ha-` keys
 * - `no_transients`: every queue is durable or exclusive
 * - `no_drops`: the default delivery limit of 4.0, which is 20, would drop no message of a quorum queue. That
 *   limit is lifted only once all nodes run 4.0
 * - `no_small_frames`: no client has a `frame_max` below 8192, which is rejected from 4.1 on
 * - `message_size`: always holds, and warns of a smaller `max_message_size`
 */
export type UpgradeCondition =
  | 'feature_flags'
  | 'khepri'
  | 'no_khepri'
  | 'no_mirrors'
  | 'no_transients'
  | 'no_drops'
  | 'no_small_frames'
  | 'message_size';

const ALWAYS: readonly UpgradeCondition[] = ['feature_flags'];
/** 3.13 is the last series with mirrored queues, and its Khepri was experimental. */
const OUT_OF_3: readonly UpgradeCondition[] = [
  'no_mirrors',
  'no_khepri',
  'no_drops',
  'message_size',
  ...ALWAYS,
];

/**
 * The conditions of each upgrade step that RabbitMQ supports: by target series, then by source series, oldest
 * first.
 * Sources: "RabbitMQ Version Upgradability" (rabbitmq.com/docs/upgrade, August 2026), and the release notes
 * of 4.0.1, 4.2.0 and 4.3.0. The step to 4.4 is from RabbitMQ's main branch of 2026-08-21, which neither
 * requires another feature flag nor denies another deprecated feature.
 */
const UPGRADES: Readonly<Record<string, Readonly<Record<string, readonly UpgradeCondition[]>>>> = {
  '3.10': {},
  '3.11': { '3.10': ALWAYS },
  '3.12': { '3.11': ALWAYS },
  '3.13': { '3.12': ALWAYS },
  '4.0': { '3.13': OUT_OF_3 },
  '4.1': { '3.13': [...OUT_OF_3, 'no_small_frames'], '4.0': ['no_small_frames', ...ALWAYS] },
  '4.2': {
    '3.13': [...OUT_OF_3, 'no_small_frames'],
    '4.0': ['no_small_frames', ...ALWAYS],
    '4.1': ALWAYS,
  },
  '4.3': { '4.2': ['no_transients', ...ALWAYS, 'khepri'] },
  '4.4': { '4.3': ALWAYS },
};
const SERIES = Object.keys(UPGRADES);
/** A stable feature flag that each series brought. Source: `rabbit_core_ff` of that main branch. */
const FLAGS: Readonly<Record<string, string>> = {
  '3.13': 'message_containers',
  '4.0': 'rabbitmq_4.0.0',
  '4.1': 'rabbitmq_4.1.0',
  '4.2': 'rabbitmq_4.2.0',
  '4.3': 'rabbitmq_4.3.0',
  '4.4': 'rabbitmq_4.4.0',
};
const NEWEST = '4.4';
/** Answers for a target up to this series name no later one, so that existing plans do not change. */
const LAST_ALWAYS_NAMED = '4.3';

/**
 * Minimum patch release for upgrading from a series, where there is one. Source: rabbitmq.com/docs/upgrade.
 */
const MIN_PATCH_BY_SERIES: Readonly<Record<string, number>> = { '3.11': 18 };

const NEW_CLUSTER = 'move the messages to a new cluster instead';
const NO_DOWNGRADE_MESSAGE = `RabbitMQ does not support downgrades: use the running release or a later one, or ${NEW_CLUSTER}`;

/** Whether a running release may be upgraded to another release in one step. */
export interface UpgradeAnswer {
  /** The running release: a series, its releases before a patch (`3.11<18`), or `else`. */
  readonly from: string;
  /** Why the upgrade is not possible, with the fix; or else its conditions. */
  readonly answer: string | readonly UpgradeCondition[];
}

/**
 * Returns for each running release whether it may be upgraded to `to`. The first match applies. `else`
 * matches every series that is not named. A series later than all known ones may follow the newest.
 * @param to the wanted series or release, e.g. `4.3` or `4.3.6`
 */
export function upgradeAnswers(to: string): readonly UpgradeAnswer[] {
  const { series, patch } = release(to);
  const isLater = compareSeries(series, NEWEST) > 0;
  return [
    ...listOtherSeries(series).flatMap((from) => answersFrom(from, series)),
    ...(patch === undefined ? [] : [{ from: `${series}<${patch + 1}`, answer: [] }]),
    { from: series, answer: patch === undefined ? [] : NO_DOWNGRADE_MESSAGE },
    { from: 'else', answer: isLater ? ALWAYS : `there is no in-place upgrade path: ${NEW_CLUSTER}` },
  ];
}

/** Lists the series that may be upgraded to `series` in one step, oldest first. */
export function upgradeSources(series: string): readonly string[] {
  return Object.keys(UPGRADES[series] ?? { [NEWEST]: ALWAYS });
}

/**
 * Returns the feature flag that older data must have before a broker of `series` starts on them. Without the
 * flag, the broker would permanently damage the data. Returns undefined if there is no such flag.
 */
export function requiredFlag(series: string): string | undefined {
  const [earliest = ''] = upgradeSources(series);
  return FLAGS[earliest];
}

interface Release {
  readonly series: string;
  readonly patch?: number;
}

function release(version: string): Release {
  const [, series = version, patch] = /^(\d+\.\d+)(?:\.(\d+)\S*)?$/.exec(version) ?? [];
  return patch === undefined ? { series } : { series, patch: Number(patch) };
}

/** Lists the running series that get an answer of their own when the target is `to`. */
function listOtherSeries(to: string): readonly string[] {
  const last = compareSeries(to, LAST_ALWAYS_NAMED) > 0 ? to : LAST_ALWAYS_NAMED;
  return SERIES.filter((from) => from !== to && compareSeries(from, last) <= 0);
}

function answersFrom(from: string, to: string): readonly UpgradeAnswer[] {
  if (compareSeries(from, to) > 0) return [{ from, answer: NO_DOWNGRADE_MESSAGE }];
  const least = MIN_PATCH_BY_SERIES[from];
  const between = stepsBetween(from, to);
  const each = between.length === 1 ? 'there' : 'after each';
  const way = `go to ${joinWithAnd(between)} first, enable all stable feature flags ${each}, then to ${to}`;
  return [
    ...(least === undefined
      ? []
      : [{ from: `${from}<${least}`, answer: `go to ${from}.${least} or a later release of ${from} first` }]),
    { from, answer: between.length === 0 ? (UPGRADES[to]?.[from] ?? ALWAYS) : way },
  ];
}

/** Finds the latest series that `from` may be upgraded to on the way to `to`. */
function nextStep(from: string, to: string): string {
  const possible = [...SERIES, to].filter((series) => compareSeries(series, to) <= 0);
  return possible.filter((series) => upgradeSources(series).includes(from)).at(-1) ?? to;
}

function stepsBetween(from: string, to: string): readonly string[] {
  const next = compareSeries(from, NEWEST) >= 0 ? to : nextStep(from, to);
  return next === to ? [] : [next, ...stepsBetween(next, to)];
}

function joinWithAnd(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}
