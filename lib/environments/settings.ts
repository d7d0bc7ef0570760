import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { ValidationError } from '../core/model/errors';
import { productOf, PRODUCTS } from '../products/adapters';
import { clusterProblems, clustersOf } from './cluster-settings';
import { hostsOf } from './host-count';
import { normalised } from './normalised';
import { isOfServers, misplacedSettings, withSlots } from './server-settings';
import { EnvironmentSettings, SETTING_NAMES, SETTINGS, SETTINGS_OF_SERVERS } from './settings-schema';
import { alternatives, FRONT_ENDS } from './values';

/** Settings that only some products read. */
const OF_PRODUCTS = [...new Set(Object.values(PRODUCTS).flatMap(({ settings }) => settings))];
/** Settings that describe the one cluster of an environment without `clusters`. */
const OF_ONE_CLUSTER = [
  'architecture',
  'hosts',
  'nodes',
  'frontEnd',
  'floatingAddress',
  'memoryMiB',
  'settings',
  'openFiles',
  'readyTimeoutSeconds',
  ...OF_PRODUCTS,
];

/** Settings that variables of the process take the place of. */
export interface VariableSettings {
  readonly values: Readonly<Record<string, unknown>>;
  /** The variables by setting, to be named in messages. */
  readonly variables: Readonly<Record<string, string>>;
}

export const NO_OVERRIDES: VariableSettings = { values: {}, variables: {} };

/**
 * Checks settings and fills in defaults.
 * @param source where they are from, for the message
 * @param chosen takes the place of what `given` says
 * @throws ValidationError with one line a problem: path, value and reason
 */
export function parseSettings(
  source: string,
  given: unknown,
  chosen: VariableSettings = NO_OVERRIDES,
): EnvironmentSettings {
  const hasChosen = Object.keys(chosen.values).length > 0;
  const values = normalised(SETTINGS, hasChosen ? overlaid(given as object, chosen.values) : given);
  const misplaced = misplacedSettings(values);
  if (misplaced.length > 0) throw refusal(source, chosen, misplaced);
  // Each of several clusters names its own front end.
  const isOfClusters = typeof values === 'object' && values !== null && 'clusters' in values;
  const options = { abortPipeEarly: true };
  const result = isOfServers(values)
    ? v.safeParse(SETTINGS_OF_SERVERS, withSlots(values), options)
    : v.safeParse(SETTINGS, isOfClusters ? { frontEnd: 'none', ...values } : values, options);
  const problems = result.success
    ? [...strangersIn(values, result.output), ...contradictions(result.output)]
    : result.issues.map((issue) => `${v.getDotPath(issue) ?? 'settings'}: ${issue.message}${gotten(issue)}`);
  if (result.success && problems.length === 0) return result.output;
  throw refusal(source, chosen, problems);
}

function refusal(source: string, chosen: VariableSettings, problems: readonly string[]): ValidationError {
  const lines = problems.map((problem) => `  ${naming(chosen, problem)}`);
  return new ValidationError(source, `these settings cannot be used:\n${lines.join('\n')}`);
}

/**
 * Tells whether an environment sets anything beyond the settings `known` to another value than its default.
 * @deprecated A program that hands over to `buildEnvironment` skips its own changes.
 * Copy `stacks/prod.ts` again.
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
 * Lays the settings `upper` over `lower`.
 * Either name of `hosts` in `upper` replaces both names in `lower`.
 */
export function overlaid(lower: object, upper: object): Record<string, unknown> {
  const replaced = 'hosts' in upper || 'nodes' in upper ? { hosts: undefined, nodes: undefined } : {};
  return { ...lower, ...replaced, ...upper };
}

/** `problem` with the variable that its setting is from, if it is from one. */
function naming({ variables }: VariableSettings, problem: string): string {
  return problem.replace(/^(\w+)[\w.-]*/, (path, setting: string) =>
    Object.hasOwn(variables, setting) ? `${path}, from ${variables[setting]}` : path,
  );
}

/** The value that came, for a message that says what it must be. */
function gotten({ type, message, input }: v.BaseIssue<unknown>): string {
  if (!message.startsWith('must') || message.includes(', got ')) return '';
  const quotes =
    type === 'string' && ['number', 'boolean'].includes(typeof input) ? ': put it in quotes' : '';
  return `, got ${JSON.stringify(input)}${quotes}`;
}

/** Settings that are given for software that the architecture does not have. */
function strangersIn(values: unknown, { architecture, clusters }: EnvironmentSettings): readonly string[] {
  if (clusters !== undefined) {
    return Object.entries(values as object)
      .filter(([name, value]) => OF_ONE_CLUSTER.includes(name) && value !== undefined)
      .map(([name]) => `${name}: does nothing beside clusters: describe each cluster in its own entry`);
  }
  const own = productOf(architecture).settings;
  return OF_PRODUCTS.filter((name) => !own.includes(name) && Object.hasOwn(values as object, name)).map(
    (name) => `${name}: does nothing for the architecture ${architecture}: leave it out`,
  );
}

/** Settings that do not go together. */
function contradictions(settings: EnvironmentSettings): readonly string[] {
  const { region, zones, secrets, ramRole } = settings;
  const strangers = zones.flatMap((zone, index) =>
    // us-west-1a is of us-west-1, and cn-hangzhou-h of cn-hangzhou.
    zone.replace(/-?[a-z]$/, '') === region
      ? []
      : [`zones.${index}: must be a zone of ${region}, got ${zone}`],
  );
  const ofClusters = clustersOf(settings).flatMap((cluster, _, all) =>
    [...brokersProblems(cluster.settings), ...clusterProblems(cluster, all)].map((problem) =>
      // The names of images stand beside the clusters.
      problem.startsWith('images.') ? problem : `clusters.${cluster.name}.${problem}`,
    ),
  );
  const problems = [
    ...strangers,
    ...registryProblems(settings),
    ...monitoringProblems(settings),
    ...(settings.backup === undefined || settings.rollOut
      ? []
      : ['backup: needs a roll-out, which brings its services to machines that run: leave out rollOut']),
    ...(settings.clusters === undefined ? brokersProblems(settings) : ofClusters),
  ];
  if (secrets === 'generated' || ramRole !== undefined) return problems;
  return [
    ...problems,
    `ramRole: is missing: with secrets ${secrets} the nodes need a RAM role that may read them`,
  ];
}

function registryProblems({ registry, registryUser, images }: EnvironmentSettings): readonly string[] {
  if (registry !== undefined) return [];
  return Object.entries({ registryUser, images: Object.keys(images)[0] })
    .filter(([, value]) => value !== undefined)
    .map(([name]) => `${name}: does nothing without registry: name the registry, or leave it out`);
}

function monitoringProblems({ monitoring, rollOut, clusters = {} }: EnvironmentSettings): readonly string[] {
  if (monitoring === undefined) return [];
  return [
    ...(rollOut
      ? []
      : ['monitoring: needs a roll-out, which brings exporters to machines that run: leave out rollOut']),
    ...('monitoring' in clusters
      ? ['clusters.monitoring: is the name of the monitoring host: choose another']
      : []),
  ];
}

function brokersProblems(settings: EnvironmentSettings): readonly string[] {
  const images =
    settings.registry === undefined ? [] : (productOf(settings.architecture).imageProblems?.(settings) ?? []);
  return [...hostsProblems(settings), ...images, ...frontEndProblems(settings)];
}

function frontEndProblems({
  architecture,
  frontEnd,
  floatingAddress,
  machines,
}: EnvironmentSettings): readonly string[] {
  const { only = FRONT_ENDS, reason = '' } = productOf(architecture).frontEnds ?? {};
  const possible = only.filter((each) => machines === undefined || !['slb', 'nlb'].includes(each));
  if (!possible.includes(frontEnd)) {
    const why = only.includes(frontEnd) ? 'a load balancer of Alibaba Cloud cannot serve machines' : reason;
    return [`frontEnd: must be ${alternatives(possible)}, got ${frontEnd}: ${why}`];
  }
  return floatingAddress === undefined || frontEnd === 'haproxy-keepalived'
    ? []
    : [`floatingAddress: needs the frontEnd haproxy-keepalived, got ${frontEnd}: leave it out`];
}

function hostsProblems(settings: EnvironmentSettings): readonly string[] {
  const { architecture, hosts } = settings;
  const count = hostsOf(settings);
  if (hosts !== undefined && hosts !== count)
    return [`nodes: is the former name of hosts, got ${count} beside hosts ${hosts}: leave it out`];
  const problem = count === undefined ? undefined : productOf(architecture).hostsProblem?.(settings, count);
  return problem === undefined ? [] : [`${hosts === undefined ? 'nodes' : 'hosts'}: ${problem}`];
}
