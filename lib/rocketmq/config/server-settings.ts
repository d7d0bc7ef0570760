import { assertInteger, assertOneOf } from '../../core/config/values';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { renamedOption } from '../../core/model/renamed-option';
import { RocketMqClusterProps, RocketMqReplication } from '../cluster-props';
import { brokerPort } from '../ports';
import { givenProperties, GivenProperty, quoted, valueOf } from '../../core/config/given-properties';

/** Joins the options and the properties of a cluster into its servers' settings. */
export interface ServerSettings {
  readonly retentionHours: number;
  readonly authentication: boolean;
  /** Whether a producer makes a topic by sending to it. */
  readonly clientsMakeTopics: boolean;
  /** Whether a consumer makes a group by joining it. */
  readonly clientsMakeGroups: boolean;
  readonly brokerProperties: readonly GivenProperty[];
  readonly proxyProperties: readonly GivenProperty[];
  readonly warnings: readonly string[];
}

/** How the brokers of a group are arranged. */
interface Layout {
  readonly replication: RocketMqReplication;
  readonly copies: number;
}

/** Properties that name and place one server. The cluster gives each of its servers its own values. */
const OF_ONE_BROKER: readonly string[] = [
  'brokerClusterName',
  'brokerName',
  'brokerId',
  'brokerRole',
  'brokerIP1',
  'brokerIP2',
  'namesrvAddr',
  'storePathRootDir',
  'storePathCommitLog',
];
/** The same for a broker under controllers. */
const OF_ONE_ELECTED: readonly string[] = ['controllerAddr', 'storePathBrokerIdentity', 'storePathEpochFile'];
const OF_ONE_PROXY: readonly string[] = ['rocketMQClusterName', 'namesrvAddr'];
/** The ports of the first group. They say nothing about the other groups. */
const USUAL_PORTS = [`listenPort=${brokerPort(0)}`, `haListenPort=${brokerPort(0) + 1}`];
/** Matches a number or a flag with a blank or a comment behind it. */
const UNREADABLE = /^(?:-?[\d.]+|true|false) +(?:#.*)?$/;

/**
 * Combines the options of a cluster with its properties. A property counts for an option that is not given.
 * @throws ValidationError for a bad value, and for a property that the cluster cannot follow
 */
export function serverSettings(
  subject: ErrorSubject,
  props: Omit<RocketMqClusterProps, 'tls'>,
  layout: Layout,
): ServerSettings {
  const lines = renamedOption(subject, props, 'extraLines', 'extraBrokerLines');
  const broker = givenProperties(subject, 'brokerProperties', props.brokerProperties, lines);
  const proxy = givenProperties(
    subject,
    'proxyProperties',
    props.proxyProperties,
    props.extraProxyLines,
    String,
  );
  const { authentication = true, topics } = props;
  if (topics !== undefined) assertOneOf(subject, 'topics', topics, ['declared', 'made-by-clients']);
  assertFollowed(subject, broker, layout, authentication);
  const own = [...OF_ONE_BROKER, ...(layout.replication === 'controllers' ? OF_ONE_ELECTED : [])];
  const leftOut = [
    ...broker.filter(({ name }) => own.includes(name)),
    ...proxy.filter(({ name }) => OF_ONE_PROXY.includes(name)),
  ];
  const brokerProperties = broker.filter(
    (each) => !leftOut.includes(each) && !USUAL_PORTS.includes(`${each.name}=${each.value.trim()}`),
  );
  const makes = (name: string): boolean | undefined =>
    topics === undefined ? flagOf(broker, name) : topics === 'made-by-clients';
  const clientsMakeTopics = makes('autoCreateTopicEnable') ?? false;
  return {
    retentionHours: retentionOf(subject, props.retentionHours, broker),
    authentication,
    clientsMakeTopics,
    clientsMakeGroups: makes('autoCreateSubscriptionGroup') ?? clientsMakeTopics,
    brokerProperties,
    proxyProperties: proxy.filter((each) => !leftOut.includes(each)),
    warnings: [...leftOutWarning(leftOut), ...brokerProperties.flatMap(unreadableWarning)],
  };
}

function flagOf(given: readonly GivenProperty[], name: string): boolean | undefined {
  const value = valueOf(given, name);
  return value === undefined ? undefined : value.toLowerCase() === 'true';
}

function retentionOf(
  subject: ErrorSubject,
  option: number | undefined,
  given: readonly GivenProperty[],
): number {
  const said = valueOf(given, 'fileReservedTime') ?? '';
  const isSaid = option === undefined && /^\d+$/.test(said);
  const hours = isSaid ? Number(said) : option === undefined ? 48 : option;
  assertInteger(subject, isSaid ? 'fileReservedTime' : 'retentionHours', hours, 1, 100_000);
  return hours;
}

/** @throws ValidationError for a property that asks for a protection which the cluster would not give */
function assertFollowed(
  subject: ErrorSubject,
  given: readonly GivenProperty[],
  { replication, copies }: Layout,
  authentication: boolean,
): void {
  const refuse = (name: string, value: string, rule: string, way: string): void => {
    const found = given.find((each) => each.name === name && each.value.trim().toUpperCase() === value);
    if (found === undefined) return;
    throw new ValidationError(subject, `${found.source} must not ${rule}, got ${quoted(found)}: ${way}`);
  };
  if (replication === 'controllers' || copies > 1) {
    refuse(
      'enableDLegerCommitLog',
      'TRUE',
      "turn on DLedger, since a broker cannot run it beside the cluster's replication",
      "leave it out, since replication 'controllers' elects masters too",
    );
  }
  if (replication !== 'controllers')
    refuse('enableControllerMode', 'TRUE', 'ask for controllers', "use replication 'controllers'");
  if (replication === 'async')
    refuse('brokerRole', 'SYNC_MASTER', "contradict replication 'async'", "use replication 'sync'");
  if (!authentication)
    refuse('aclEnable', 'TRUE', 'contradict authentication: false', 'leave out one of the two');
}

function leftOutWarning(leftOut: readonly GivenProperty[]): readonly string[] {
  if (leftOut.length === 0) return [];
  const names = [...new Set(leftOut.map(({ name }) => name))].join(', ');
  return [`the cluster names and places each server itself, and ignores ${names}: remove them`];
}

function unreadableWarning(property: GivenProperty): readonly string[] {
  if (!UNREADABLE.test(property.value)) return [];
  return [
    `a broker may ignore a value with a blank or a comment behind it, got ${quoted(property)}: end the line with the value`,
  ];
}
