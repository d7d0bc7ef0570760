import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { ValidationError } from '../../core/model/errors';
import { omitUndefined } from '../../core/model/options/options';
import { productOf, PRODUCTS } from '../products/adapters';
import { CLUSTER_SCHEMAS } from '../products/schemas';
import { normaliseValue } from '../schema/normalise-value';
import { listSchemaProblems } from '../schema/schema-problems';
import {
  EnvironmentSettings,
  SETTING_NAMES,
  SETTINGS,
  SETTINGS_OF_SERVERS,
  SETTINGS_OF_VSWITCHES,
} from '../schema/settings-schema';
import { isRecord, joinWithOr, FRONT_ENDS } from '../schema/values';
import { listRegistryHosts } from '../stack/images';
import {
  hasVswitches,
  listBillingProblems,
  listDiskProblems,
  listUnusedNetworkSettings,
  listZoneProblems,
} from './account-checks';
import { clusterProblems, clustersOf } from './cluster-settings';
import { hostsOf } from './host-count';
import { describeMisplacedKey } from './key-placement';
import { listOverrideProblems } from './override-checks';
import { isOfServers, misplacedSettings, withSlots } from './server-settings';
import { listTlsProblems } from './tls';

/** Settings that only some products read. */
const PRODUCT_SETTINGS = [...new Set(Object.values(PRODUCTS).flatMap(({ settings }) => settings))];
/** Settings that describe the one cluster of an environment without `clusters`. */
export const SINGLE_CLUSTER_SETTINGS = [
  'architecture',
  'hosts',
  'nodes',
  'frontEnd',
  'floatingAddress',
  'maxConnections',
  'slot',
  'tls',
  'memoryMiB',
  'settings',
  'openFiles',
  'readyTimeoutSeconds',
  ...PRODUCT_SETTINGS,
];

/** Settings that are overridden by environment variables. */
export interface VariableSettings {
  readonly values: Readonly<Record<string, unknown>>;
  /** The variables by setting, to be named in messages. */
  readonly variables: Readonly<Record<string, string>>;
}

export const NO_OVERRIDES: VariableSettings = { values: {}, variables: {} };

/**
 * Checks settings and fills in defaults.
 * @param source where they come from, for the message
 * @param chosen overrides `given`
 * @throws ValidationError with one line per problem: path, value and reason
 */
export function parseSettings(
  source: string,
  given: unknown,
  chosen: VariableSettings = NO_OVERRIDES,
): EnvironmentSettings {
  const hasChosen = Object.keys(chosen.values).length > 0;
  const all = normaliseValue(SETTINGS, hasChosen ? applyVariables(given as object, chosen) : given);
  const misplaced = misplacedSettings(all);
  if (misplaced.length > 0) throw settingsError(source, chosen, misplaced);
  const { values, besideClusters } = separateClusterSettings(all);
  // Each of several clusters names its own front end.
  const isOfClusters = typeof values === 'object' && values !== null && 'clusters' in values;
  const options = { abortPipeEarly: true };
  const ofCloud = hasVswitches(values) ? SETTINGS_OF_VSWITCHES : SETTINGS;
  const result = isOfServers(values)
    ? v.safeParse(SETTINGS_OF_SERVERS, withSlots(values), options)
    : v.safeParse(ofCloud, isOfClusters ? { frontEnd: 'none', ...values } : values, options);
  const problems = result.success
    ? [
        ...listUnusedNetworkSettings(values),
        ...unusedSettings(values, result.output),
        ...contradictions(result.output),
      ]
    : result.issues.flatMap(describeIssue);
  if (result.success && problems.length + besideClusters.length === 0) return result.output;
  throw settingsError(source, chosen, [...besideClusters, ...problems]);
}

/** Takes out the settings of a single cluster that stand beside `clusters`, and describes each. */
function separateClusterSettings(all: unknown): { values: unknown; besideClusters: readonly string[] } {
  if (!isRecord(all) || all['clusters'] === undefined) return { values: all, besideClusters: [] };
  const names = Object.keys(all).filter(
    (name) => SINGLE_CLUSTER_SETTINGS.includes(name) && all[name] !== undefined,
  );
  return {
    values: Object.fromEntries(Object.entries(all).filter(([name]) => !names.includes(name))),
    besideClusters: names.map((name) => describeMisplacedKey(name, all['clusters'])),
  };
}

function describeIssue(issue: v.BaseIssue<unknown>): readonly string[] {
  const path = v.getDotPath(issue) ?? 'settings';
  if (issue.expected === 'never' && CLUSTER_SCHEMAS.some(({ entries }) => Object.hasOwn(entries, path)))
    return [`${path}: is a setting of one cluster: write it in an entry of clusters`];
  const [, key] = /^clusters\.[^.]+\.(\w+)$/.exec(path) ?? [];
  const isShared = SETTING_NAMES.some((name) => name === key && !SINGLE_CLUSTER_SETTINGS.includes(name));
  return isShared && issue.expected === 'never'
    ? [`${path}: applies to the whole environment: move it to the top level`]
    : listSchemaProblems([issue]);
}

/**
 * The file's default queue type belongs to the file's architecture, so it ends when a variable chooses
 * another.
 */
function applyVariables(given: object, { values }: VariableSettings): Record<string, unknown> {
  const { defaultQueueType: _, ...others }: Record<string, unknown> = { ...given };
  const own = others['architecture'] ?? v.getDefault(SETTINGS.entries.architecture);
  const architectureOf = (architecture: unknown): unknown =>
    normaliseValue(SETTINGS.entries.architecture, architecture);
  return overlaid(
    architectureOf(values['architecture'] ?? own) === architectureOf(own) ? given : others,
    values,
  );
}

function settingsError(
  source: string,
  chosen: VariableSettings,
  problems: readonly string[],
): ValidationError {
  const lines = problems.map((problem) => `  ${withVariable(chosen, problem)}`);
  return new ValidationError(source, `these settings cannot be used:\n${lines.join('\n')}`);
}

/**
 * Returns whether an environment sets anything beyond the settings `known` to a value other than its default.
 * @deprecated A program that hands over to `buildEnvironment` skips its own changes. Copy `stacks/prod.ts`
 * again.
 */
export function asksForMore(
  settings: EnvironmentSettings,
  known: readonly (keyof EnvironmentSettings)[],
): boolean {
  return SETTING_NAMES.some(
    (name) =>
      !known.includes(name) && !isDeepStrictEqual(settings[name], v.getDefault(SETTINGS.entries[name])),
  );
}

/**
 * Merges the settings `upper` into `lower`. Either name of `hosts` in `upper` replaces both names in `lower`.
 */
export function overlaid(lower: object, upper: object): Record<string, unknown> {
  const replaced = 'hosts' in upper || 'nodes' in upper ? { hosts: undefined, nodes: undefined } : {};
  return { ...lower, ...replaced, ...upper };
}

/** Adds to `problem` the variable that its setting came from, if any. */
function withVariable({ variables }: VariableSettings, problem: string): string {
  return problem.replace(/^(\w+)[\w.-]*/, (path, setting: string) =>
    Object.hasOwn(variables, setting) ? `${path}, from ${variables[setting]}` : path,
  );
}

/** Lists settings that do not apply to the architecture's product. */
function unusedSettings(values: unknown, { architecture, clusters }: EnvironmentSettings): readonly string[] {
  if (clusters !== undefined) return [];
  // prod.yaml has the default queue type, and must work with any architecture that is added to it.
  const own = [...productOf(architecture).settings, 'defaultQueueType'];
  return PRODUCT_SETTINGS.filter((name) => !own.includes(name) && Object.hasOwn(values as object, name)).map(
    (name) => `${name}: has no effect for the architecture ${architecture}: remove it`,
  );
}

/** Lists settings that conflict with each other. */
function contradictions(settings: EnvironmentSettings): readonly string[] {
  const { secrets, ramRole } = settings;
  const ofClusters = clustersOf(settings).flatMap((cluster, _, all) =>
    [...brokersProblems(cluster.settings), ...clusterProblems(cluster, all)].map(
      (problem) => `clusters.${cluster.name}.${problem}`,
    ),
  );
  const problems = [
    ...listZoneProblems(settings),
    ...listBillingProblems(settings),
    ...listDiskProblems(settings, 'systemDiskGiB'),
    ...listOverrideProblems(settings),
    ...registryProblems(settings),
    ...monitoringProblems(settings),
    ...(settings.backup === undefined || settings.rollOut
      ? []
      : ['backup: needs the roll-out to add its services to running machines: remove rollOut: false']),
    ...(settings.clusters === undefined ? brokersProblems(settings) : ofClusters),
  ];
  if (secrets === 'generated' || ramRole !== undefined) return problems;
  return [
    ...problems,
    `ramRole: is missing: with secrets ${secrets} the nodes need a RAM role that may read them`,
  ];
}

function registryProblems(settings: EnvironmentSettings): readonly string[] {
  const hosts = listRegistryHosts(settings);
  if (settings.registryUser === undefined || hosts.length === 1) return [];
  return hosts.length === 0
    ? ['registryUser: has no effect without registry: set registry, or remove it']
    : [`registryUser: is for one registry, but images names ${hosts.join(' and ')}: keep them in one`];
}

function monitoringProblems({ monitoring, rollOut, clusters = {} }: EnvironmentSettings): readonly string[] {
  if (monitoring === undefined) return [];
  return [
    ...(rollOut
      ? []
      : ['monitoring: needs the roll-out to add exporters to running machines: remove rollOut: false']),
    ...('monitoring' in clusters
      ? ['clusters.monitoring: is the name of the monitoring host: choose another']
      : []),
  ];
}

function brokersProblems(settings: EnvironmentSettings): readonly string[] {
  const ofProduct = productOf(settings.architecture).listProblems?.(settings) ?? [];
  return [
    ...hostsProblems(settings),
    ...ofProduct,
    ...frontEndProblems(settings),
    ...listTlsProblems(settings),
    ...listDiskProblems(settings, 'dataDiskGiB'),
  ];
}

function frontEndProblems({
  architecture,
  frontEnd,
  floatingAddress,
  maxConnections,
  machines,
}: EnvironmentSettings): readonly string[] {
  const { only = FRONT_ENDS, reason = '' } = productOf(architecture).frontEnds ?? {};
  const possible = only.filter((each) => machines === undefined || !['slb', 'nlb'].includes(each));
  if (!possible.includes(frontEnd)) {
    const why = only.includes(frontEnd)
      ? 'Alibaba Cloud load balancers cannot be used with your own servers'
      : reason;
    return [`frontEnd: must be ${joinWithOr(possible)}, got ${frontEnd}: ${why}`];
  }
  if (frontEnd === 'haproxy-keepalived') return [];
  return Object.keys(omitUndefined({ floatingAddress, maxConnections })).map(
    (name) =>
      `${name}: needs the frontEnd haproxy-keepalived, got ${frontEnd}: remove it, or change frontEnd`,
  );
}

function hostsProblems(settings: EnvironmentSettings): readonly string[] {
  const { architecture, hosts } = settings;
  const count = hostsOf(settings);
  if (hosts !== undefined && hosts !== count)
    return [`nodes: is the deprecated name of hosts, got ${count} while hosts is ${hosts}: remove nodes`];
  const problem = count === undefined ? undefined : productOf(architecture).hostsProblem?.(settings, count);
  return problem === undefined ? [] : [`${hosts === undefined ? 'nodes' : 'hosts'}: ${problem}`];
}
