import { compareSeries } from '../core/model/series';

/**
 * A state in which a cluster must be before a hop, by its name in `rabbitmq-upgrade-check`, which asks the running node.
 * - `feature_flags`: all stable ones are enabled; that of Khepri does not count
 * - `khepri`, `no_khepri`: where the metadata is
 * - `no_mirrors`: no policy with `ha-` keys
 * - `no_transients`: no queue that is neither durable nor exclusive
 * - `no_drops`: no message that the delivery limit of 20 would drop, which quorum queues have from 4.0 on unless they are told another one.
 *   Queues that may drop one later are told of
 * - `no_small_frames`: no client that is refused from 4.1 on since its `frame_max` is below 8192
 * - `message_size`: always holds; tells of a smaller `max_message_size`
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
/** Mirrored queues ended with 3.13, in which Khepri was an experiment. */
const OUT_OF_3: readonly UpgradeCondition[] = [
  'no_mirrors',
  'no_khepri',
  'no_drops',
  'message_size',
  ...ALWAYS,
];

/**
 * The hops that RabbitMQ supports, by the series that they lead to and then by that where they begin, oldest first, each with what
 * must hold before. Source: "RabbitMQ Version Upgradability" of its upgrade guide (rabbitmq.com/docs/upgrade, August 2026) and the
 * release notes of 4.0.1, 4.2.0 and 4.3.0.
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
};
const SERIES = Object.keys(UPGRADES);
/** Feature flag that data have from that series on, once all of its stable ones were enabled. Source: `rabbit_core_ff` of 4.3. */
const FLAGS: Readonly<Record<string, string>> = {
  '3.13': 'message_containers',
  '4.0': 'rabbitmq_4.0.0',
  '4.1': 'rabbitmq_4.1.0',
  '4.2': 'rabbitmq_4.2.0',
  '4.3': 'rabbitmq_4.3.0',
};
const NEWEST = '4.3';

/** Least patch release from which a series may be left, where that is not any. Source: the same guide. */
const LEAST_PATCH: Readonly<Record<string, number>> = { '3.11': 18 };

const NEW_CLUSTER = 'move the messages to a new cluster instead';
const NO_WAY_BACK = `RabbitMQ knows no way back: keep what runs or a later release, or ${NEW_CLUSTER}`;

/** Whether what runs may become another release in one hop. */
export interface UpgradeAnswer {
  /** Release that runs: a series, a series with the patch release before which that counts (`3.11<18`), or `else`. */
  readonly from: string;
  /** Why it may not, with the way, or what must hold before it may. */
  readonly answer: string | readonly UpgradeCondition[];
}

/**
 * Whether a node may become `to`, by what runs. The first answer that fits counts; `else` is for any series that is not named.
 * @param to the release or series that is wanted, e.g. `4.3` or `4.3.6`. Any release of a series that is later than all that are
 * known here may follow the newest of these.
 */
export function upgradeAnswers(to: string): readonly UpgradeAnswer[] {
  const { series, patch } = release(to);
  const isLater = compareSeries(series, NEWEST) > 0;
  return [
    ...SERIES.filter((from) => from !== series).flatMap((from) => answersFrom(from, series)),
    ...(patch === undefined ? [] : [{ from: `${series}<${patch + 1}`, answer: [] }]),
    { from: series, answer: patch === undefined ? [] : NO_WAY_BACK },
    { from: 'else', answer: isLater ? ALWAYS : `no upgrade in place leads there: ${NEW_CLUSTER}` },
  ];
}

/**
 * Answers to every other series than that of `to`, where nobody chose that.
 * @param setting that would choose it, e.g. `version`
 */
export function answersUnlessChosen(to: string, setting: string): readonly UpgradeAnswer[] {
  const { series } = release(to);
  return SERIES.filter((from) => from !== series).map((from) => ({
    from,
    answer: `nobody has chosen that: add the line ${setting}: '${from}' to its settings, and it stays`,
  }));
}

/** Series from which a cluster may become one of `series` without one in between, oldest first. */
export function upgradeSources(series: string): readonly string[] {
  return Object.keys(UPGRADES[series] ?? { [NEWEST]: ALWAYS });
}

/**
 * Feature flag without which a broker of `series` must not start with data of another one: it would change them, with no way back.
 * Undefined where none tells.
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

function answersFrom(from: string, to: string): readonly UpgradeAnswer[] {
  if (compareSeries(from, to) > 0) return [{ from, answer: NO_WAY_BACK }];
  const least = LEAST_PATCH[from];
  const between = stepsBetween(from, to);
  const each = between.length === 1 ? 'there' : 'after each';
  const way = `go to ${listed(between)} first, enable all stable feature flags ${each}, then to ${to}`;
  return [
    ...(least === undefined
      ? []
      : [{ from: `${from}<${least}`, answer: `go to ${from}.${least} or a later release of ${from} first` }]),
    { from, answer: between.length === 0 ? (UPGRADES[to]?.[from] ?? ALWAYS) : way },
  ];
}

/** The latest series that a cluster of `from` may become on its way to `to`. */
function nextStep(from: string, to: string): string {
  const possible = [...SERIES, to].filter((series) => compareSeries(series, to) <= 0);
  return possible.filter((series) => upgradeSources(series).includes(from)).at(-1) ?? to;
}

function stepsBetween(from: string, to: string): readonly string[] {
  const next = compareSeries(from, NEWEST) >= 0 ? to : nextStep(from, to);
  return next === to ? [] : [next, ...stepsBetween(next, to)];
}

function listed(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length < 2 ? last : `${names.slice(0, -1).join(', ')} and ${last}`;
}
