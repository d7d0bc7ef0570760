import * as v from 'valibot';
import { ValidationError } from '../lib/core/model/errors';
import { nearest } from '../lib/core/model/nearest';
import { hasTemplate } from '../lib/core/terraform/identifiers';
import { ARCHITECTURE_NAMES, ArchitectureName, RABBITMQ_ARCHITECTURES } from './architectures';
import { Architecture } from './architectures/architecture';
import { pushedImages } from './images';
import { KAFKA_SETTINGS } from './kafka-settings';
import { FRONT_ENDS, Product, PRODUCT_NAMES, ProductName, PRODUCTS } from './products';

const NETWORK = 'must be a network such as 10.0.0.0/16';
const DOCKER = 'must be mirror, distribution, image or the address of a mirror';

/** Says what to write for each setting that has no default. */
const MISSING: Readonly<Record<string, string>> = {
  region: 'name the region, e.g. cn-hangzhou',
  zones: 'name at least one zone, e.g. [cn-hangzhou-h]',
  instanceType: 'name a type of ECS, e.g. ecs.g8i.large',
  image: 'name the id of an image of that region',
  os: 'name the system of that image, e.g. debian-12',
  registry:
    'name the registry that holds the images, e.g. acme-registry-vpc.cn-hangzhou.cr.aliyuncs.com/brokers',
  frontEnd: 'name slb, nlb or haproxy-keepalived, or none for Kafka, ZooKeeper or Valkey',
  clients: 'name the networks that may connect, e.g. [10.0.0.0/8]',
};

/** Quotes that a word processor puts in the place of straight ones, which YAML takes for a part of the text. */
const TYPOGRAPHIC = /^[\u2018-\u201f\u00ab\u00bb].*[\u2018-\u201f\u00ab\u00bb]$/su;
const text = v.pipe(
  v.string('must be a text'),
  v.check((value) => !TYPOGRAPHIC.test(value), 'must stand in straight quotes or none'),
);
/** An id, or the name of what exists. Terraform would evaluate a template in it. */
const identifier = v.pipe(
  text,
  v.check((value) => !hasTemplate(value), 'must have no ${ or %{'),
);
const flag = v.boolean('must be true or false');
const texts = v.array(text, 'must be a list');
const releaseSeries = v.pipe(text, v.regex(/^\d+\.\d+$/, "must be a series, e.g. '4.3'"));
const network = v.pipe(v.string(NETWORK), v.regex(/^\d+\.\d+\.\d+\.\d+\/\d+$/, NETWORK));

const entries = {
  /** Where everything is, e.g. `cn-hangzhou`. */
  region: v.pipe(
    text,
    v.regex(/^[a-z]{2}(-[a-z]{2,}|-\d+)+$/, 'must look like cn-hangzhou or ap-southeast-1'),
  ),
  /** Zones of that region in a fixed order; add new ones at the end. */
  zones: v.pipe(texts, v.minLength(1, 'must name at least one zone')),
  /** Network of the VPC. */
  cidr: v.optional(network, '10.0.0.0/16'),
  /** Over how many zones the brokers are spread. */
  zoneSpread: v.optional(whole(1), 3),
  /** A way to the internet for the nodes. */
  natGateway: v.optional(flag, false),
  /** Names an architecture of RabbitMQ, or `rocketmq`, `kafka`, `zookeeper` or `valkey`. */
  architecture: v.optional(oneOf(...ARCHITECTURE_NAMES, ...PRODUCT_NAMES), 'quorum'),
  /** Number of machines for brokers; what the architecture says when absent, 3 for a cluster. */
  hosts: v.optional(whole(1)),
  /** @deprecated Use `hosts`. */
  nodes: v.optional(whole(1)),
  /** Instance type of the brokers. */
  instanceType: text,
  /** Instance type of the proxies. */
  proxyInstanceType: v.optional(text),
  /** Id of the machines' image. A change reaches new machines only. */
  image: identifier,
  /** Names the system in that image. */
  os: oneOf('debian-12', 'debian-13', 'ubuntu-22.04', 'ubuntu-24.04', 'alinux-3'),
  /** `mirror` (inside the VPC), `distribution`, `image`, or the address of another mirror. */
  docker: v.optional(
    v.pipe(v.string(DOCKER), v.regex(/^(mirror|distribution|image|https?:\/\/.+)$/, DOCKER)),
    'mirror',
  ),
  /** Version of cloud-init in the image, which is refused when it is too old for `httpTokens`; not known when absent. */
  cloudInit: v.optional(text),
  /** Whether the metadata service asks for a token; optional for an image with cloud-init before 23.2.2. */
  httpTokens: v.optional(oneOf('required', 'optional'), 'required'),
  /** Bring changes to machines that run, and end a deploy when all serve; false for images without Cloud Assistant. */
  rollOut: v.optional(flag, true),
  /** `false` for a family of instances that cannot be in a deployment set; decide before the first deploy. */
  deploymentSet: v.optional(flag, true),
  /** Registry and namespace that hold the images. */
  registry: v.pipe(
    text,
    v.regex(
      /^[\w.-]+(:\d+)?(\/[\w.-]+)*$/,
      'must be a host and a namespace, e.g. registry.example.com/brokers',
    ),
  ),
  /** Who logs in there; the password is the Terraform variable `registry_password`. */
  registryUser: v.optional(text),
  /** Registries without TLS, as host:port. */
  insecureRegistries: v.optional(texts, []),
  /** Release series, e.g. '4.3', not for RocketMQ; that of the architecture when absent. A deploy over another series then refuses. */
  version: v.optional(releaseSeries),
  /** Image names below the registry; when absent, those of images/registry.json without what is before their last slash. */
  images: v.optional(
    v.strictObject(
      {
        rabbitmq: v.optional(text),
        proxy: v.optional(text),
        rocketmq: v.optional(text),
        kafka: v.optional(text),
        zookeeper: v.optional(text),
        valkey: v.optional(text),
      },
      keyProblem,
    ),
    {},
  ),
  /** Stands between clients and brokers. ZooKeeper needs `none`; Valkey takes `none` or the pair. */
  frontEnd: oneOf(...FRONT_ENDS),
  /** Networks of the applications. */
  clients: v.pipe(v.array(network, 'must be a list'), v.minLength(1, 'must name at least one network')),
  /** Networks of those who may open the management pages. */
  operators: v.optional(v.array(network, 'must be a list'), []),
  /** AMQP heartbeat of brokers and clients. */
  heartbeatSeconds: v.optional(whole(1), 60),
  /** Memory of a broker, of RabbitMQ a hard limit; the rest of the machine's is the page cache's. */
  memoryMiB: v.optional(whole(256)),
  /** Limit of open files of a broker: sockets, queues and logs. */
  openFiles: v.optional(whole(4096), 65_536),
  /** How long a deploy gives a broker to serve; longer for one that reads many messages from its disk. */
  readyTimeoutSeconds: v.optional(whole(1, 86_400, 'seconds'), 180),
  /** Sizes the system disk of every machine. */
  systemDiskGiB: v.optional(whole(20, 2048, 'GiB'), 40),
  /** Sizes the disk that holds a broker's messages and its log. */
  dataDiskGiB: v.optional(whole(20, 32_768, 'GiB'), 100),
  /** Id of the key of KMS that encrypts the disks; the service's own key when absent. */
  kmsKey: v.optional(identifier),
  /** Where the cookie and the passwords come from; with kms and oos a secret is named `<environment>-<secret>`. */
  secrets: v.optional(oneOf('generated', 'kms', 'oos'), 'generated'),
  /** RAM role of the machines, needed for kms and oos. */
  ramRole: v.optional(identifier),
  /** Name of a key pair for SSH to the machines; none when absent. */
  keyPair: v.optional(identifier),
  /** Put another `image` on machines that run as well, one after the other. */
  renewSystemDisks: v.optional(flag, false),
  /** Name of the updates that the systems have, e.g. 2026-12: another one installs those that there are, machine after machine. */
  systemUpdates: v.optional(text),
  /** Name of the one machine that this deploy may stop for another instance type or key pair, without `rollOut`; none when absent. */
  mayStop: v.optional(text),
  /** Refuse to delete machines and disks. */
  deletionProtection: v.optional(flag, true),
  /** Names of nodes whose data disks go with them when `hosts` becomes less, e.g. prod-rabbitmq-5; others are kept. */
  deleteDisks: v.optional(texts, []),
  /** Zone of private DNS, e.g. brokers.internal; none when absent. */
  dnsZone: v.optional(text),
  /** Releases of the provider aliyun/alicloud to use, in Terraform's syntax. */
  providerVersion: v.optional(text),
  /** Role to assume, as acs:ram::<account>:role/<name>. */
  assumeRole: v.optional(text),
  /** Where the state is kept; in this folder when absent. */
  backend: v.optional(
    v.strictObject(
      {
        bucket: text,
        region: v.optional(text),
        prefix: v.optional(text),
        /** Address of OSS, e.g. oss-cn-hangzhou-internal.aliyuncs.com from within a VPC; that of the region when absent. */
        endpoint: v.optional(text),
        /** A Tablestore instance and its table with the key LockID. */
        lockInstance: text,
        lockTable: text,
        /** Address of that instance, e.g. https://NAME.REGION.vpc.tablestore.aliyuncs.com; the public one when absent. */
        lockEndpoint: v.optional(text),
        /** Take on `assumeRole` for the state as well. Its session ends after an hour, whatever a deploy is at. */
        assumeRole: v.optional(flag, true),
      },
      keyProblem,
    ),
  ),
  /** On every resource that takes tags. */
  tags: v.optional(v.record(text, text, 'must be names with a text each'), {}),
  /** Queues to declare, of the type that the architecture is about. */
  queues: v.optional(texts, []),
  /** Quorum queues to declare beside those, e.g. to move to them from mirrored ones. */
  quorumQueues: v.optional(texts, []),
  /** Topics to declare, of RocketMQ each with a consumer group of its name. */
  topics: v.optional(texts, []),
  /** Groups of brokers, over which topics are spread; 2 when absent. */
  groups: v.optional(whole(1)),
  /** Who is the master of a group: whom `controllers` elect, or a fixed one, which confirms by itself or with another copy. */
  replication: v.optional(oneOf('controllers', 'sync', 'async')),
  /** Hours for which RocketMQ keeps messages; 48 for a new cluster when absent. */
  retentionHours: v.optional(whole(1)),
  /** Series whose features Kafka uses. Raise it after an upgrade of `version`; there is no way back. */
  metadataVersion: v.optional(releaseSeries),
  /** Move replicas of Kafka's partitions to brokers that join; false when absent. */
  rebalance: v.optional(flag),
  ...KAFKA_SETTINGS,
  /** Limits the silence of Valkey's primary before sentinels replace it; 1500 when absent. */
  downAfterMilliseconds: v.optional(whole(500, 600_000, 'milliseconds')),
};

const schema = v.strictObject(entries, keyProblem);
/** Lists the names of all settings. */
export const SETTING_NAMES: readonly string[] = Object.keys(entries);

/** Settings of one environment; each is explained above. */
export type EnvironmentSettings = v.InferOutput<typeof schema>;

type HostCount = Readonly<Partial<Record<'hosts' | 'nodes', number | undefined>>>;

/** Settings that variables of the process take the place of. */
export interface Overrides {
  readonly values: Readonly<Record<string, unknown>>;
  /** The variables by setting, to be named in messages. */
  readonly variables: Readonly<Record<string, string>>;
}

export const NO_OVERRIDES: Overrides = { values: {}, variables: {} };

/**
 * Checks settings and fills in defaults.
 * @param source where they are from, for the message
 * @param chosen takes the place of what `given` says
 * @throws ValidationError with one line a problem: path, value and reason
 */
export function parseSettings(
  source: string,
  given: unknown,
  chosen: Overrides = NO_OVERRIDES,
): EnvironmentSettings {
  const hasChosen = Object.keys(chosen.values).length > 0;
  const values = hasChosen ? overlaid(given as object, chosen.values) : given;
  const result = v.safeParse(schema, values, { abortPipeEarly: true });
  const problems = result.success
    ? [...strangersIn(values, result.output), ...contradictions(result.output)]
    : result.issues.map((issue) => `${v.getDotPath(issue) ?? 'settings'}: ${issue.message}${gotten(issue)}`);
  if (result.success && problems.length === 0) return result.output;
  const lines = problems.map((problem) => `  ${naming(chosen, problem)}`);
  throw new ValidationError(source, `these settings cannot be used:\n${lines.join('\n')}`);
}

/** Lays the settings `upper` over `lower`. Either name of `hosts` in `upper` replaces both names in `lower`. */
export function overlaid(lower: object, upper: object): Record<string, unknown> {
  const replaced = 'hosts' in upper || 'nodes' in upper ? { hosts: undefined, nodes: undefined } : {};
  return { ...lower, ...replaced, ...upper };
}

/** Reads the number of machines for brokers under either of its names. */
export function hostsOf({ hosts, nodes }: HostCount): number | undefined {
  return nodes ?? hosts;
}

/** `problem` with the variable that its setting is from, if it is from one. */
function naming({ variables }: Overrides, problem: string): string {
  return problem.replace(/^(\w+)[\w.]*/, (path, setting: string) =>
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
function strangersIn(values: unknown, { architecture }: EnvironmentSettings): readonly string[] {
  const own = productOf(architecture).settings;
  return [...new Set(Object.values(PRODUCTS).flatMap(({ settings }) => settings))]
    .filter((name) => !own.includes(name) && Object.hasOwn(values as object, name))
    .map((name) => `${name}: does nothing for the architecture ${architecture}: leave it out`);
}

function productOf(architecture: EnvironmentSettings['architecture']): Product {
  return PRODUCTS[isRabbitMq(architecture) ? 'rabbitmq' : architecture];
}

/** Tells the architectures of RabbitMQ from the other products. */
export function isRabbitMq(
  architecture: EnvironmentSettings['architecture'],
): architecture is ArchitectureName {
  return Object.hasOwn(RABBITMQ_ARCHITECTURES, architecture);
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
  const problems = [
    ...strangers,
    ...hostsProblems(settings),
    ...imageProblems(settings),
    ...frontEndProblems(settings),
  ];
  if (secrets === 'generated' || ramRole !== undefined) return problems;
  return [
    ...problems,
    `ramRole: is missing: with secrets ${secrets} the nodes need a RAM role that may read them`,
  ];
}

/** Release series of RabbitMQ that an environment runs. */
export function seriesOf({ architecture, version }: EnvironmentSettings): string {
  return version ?? (isRabbitMq(architecture) ? RABBITMQ_ARCHITECTURES[architecture].version.line : '');
}

/** An image of another series than the declared one would be found out on the machines. */
function imageProblems(settings: EnvironmentSettings): readonly string[] {
  if (settings.architecture === 'rocketmq') return [];
  if (!isRabbitMq(settings.architecture)) return productImageProblems(settings.architecture, settings);
  const series = seriesOf(settings);
  const image = settings.images.rabbitmq ?? pushedImages(series).rabbitmq;
  if (image === '') return [`images.rabbitmq: is missing: name your image of RabbitMQ ${series}`];
  // Named like the official ones: tags of one's own may mean something else.
  const [, tagged = series] = /(?:^|\/)rabbitmq:([34]\.\d+)\.\d+[^/]*$/.exec(image) ?? [];
  return tagged === series
    ? []
    : [`version: must be that of the image, got ${series} for ${image}: add the line version: '${tagged}'`];
}

function productImageProblems(
  kind: ProductName,
  { version, images }: EnvironmentSettings,
): readonly string[] {
  const own = pushedImages()[kind];
  const given = images[kind];
  const seriesIn = (image: string) => new RegExp(`(?:^|/)${kind}:(\\d+\\.\\d+)[^/]*$`).exec(image)?.[1];
  const declared = version ?? seriesIn(own) ?? '';
  const tagged = seriesIn(given ?? own) ?? declared;
  if (tagged === declared) return [];
  return given === undefined
    ? [`images.${kind}: is missing: name your image of ${PRODUCTS[kind].title} ${declared}`]
    : [`version: must be that of the image, got ${declared} for ${given}: add the line version: '${tagged}'`];
}

function frontEndProblems({ architecture, frontEnd }: EnvironmentSettings): readonly string[] {
  const { frontEnds } = productOf(architecture);
  if (frontEnds === undefined || frontEnds.only.includes(frontEnd)) return [];
  return [`frontEnd: must be ${alternatives(frontEnds.only)}, got ${frontEnd}: ${frontEnds.reason}`];
}

function hostsProblems(settings: EnvironmentSettings): readonly string[] {
  const { architecture, hosts } = settings;
  const count = hostsOf(settings);
  if (hosts !== undefined && hosts !== count)
    return [`nodes: is the former name of hosts, got ${count} beside hosts ${hosts}: leave it out`];
  // The other products check their size themselves.
  if (!isRabbitMq(architecture) || count === undefined) return [];
  const { hostsProblem }: Architecture = RABBITMQ_ARCHITECTURES[architecture];
  const problem = hostsProblem?.(count);
  return problem === undefined ? [] : [`${hosts === undefined ? 'nodes' : 'hosts'}: ${problem}`];
}

function whole(least: number, most = Number.MAX_SAFE_INTEGER, unit = ''): v.GenericSchema<number> {
  const range =
    most === Number.MAX_SAFE_INTEGER ? `a whole number from ${least}` : `${least} to ${most} ${unit}`;
  const problem = `must be ${range}`;
  return v.pipe(
    v.number(problem),
    v.check((value) => Number.isInteger(value) && value >= least && value <= most, problem),
  );
}

function oneOf<const Words extends readonly string[]>(...words: Words): v.PicklistSchema<Words, string> {
  return v.picklist(words, `must be ${alternatives(words)}`);
}

/** Writes `a, b or c`. */
function alternatives(words: readonly string[]): string {
  return words.join(', ').replace(/, (?=[^,]*$)/, ' or ');
}

function keyProblem({ expected, path, received }: v.StrictObjectIssue): string {
  const key = path?.at(-1)?.key;
  if (key === undefined) return `must be settings by name, got ${received}`;
  if (expected === 'never') {
    const meant = path?.length === 1 && typeof key === 'string' ? nearest(key, SETTING_NAMES) : undefined;
    return meant === undefined ? 'is no setting' : `is no setting: did you mean ${meant}?`;
  }
  const hint = typeof key === 'string' ? MISSING[key] : undefined;
  return hint === undefined ? 'is missing' : `is missing: ${hint}`;
}
