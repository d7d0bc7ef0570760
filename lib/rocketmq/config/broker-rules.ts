import { GivenProperty, quoteProperty } from '../../core/config/given-properties';
import { Problems } from '../../core/model/options/problem-collector';
import { RocketMqReplication } from '../cluster-props';
import { FAILOVER } from './broker-conf';
import { numberOf } from './value-kinds';

/** Describes a cluster to the rules. */
export interface BrokerFacts {
  readonly replication: RocketMqReplication;
  readonly copies: number;
  readonly authentication: boolean;
  readonly retentionHours: number;
  /** A broker's limit of memory outside its heap. */
  readonly directMiB: number;
}

/** A value that would break what the cluster relies on. */
interface Rule {
  readonly name: string;
  /** Matches the rejected values. */
  readonly value: RegExp;
  /** Follows `must not`. */
  readonly rule: string;
  /** @default 'delete this line' */
  readonly fix?: string;
  /** @default it holds for every cluster */
  readonly holds?: boolean;
}

const ON = /^true *$/i;
/** Java reads any other text as false, also `true` with a comment. */
const OFF = /^(?!true$)/i;
const MIB = 1024 * 1024;

/** Presets of the settings that the stored files depend on. A deploy compares them with each disk. */
export const STORE_LAYOUT = {
  mappedFileSizeCommitLog: 1024 * MIB,
  mappedFileSizeConsumeQueue: 6_000_000,
  mappedFileSizeTimerLog: 100 * MIB,
  timerPrecisionMs: 1000,
} as const;

const DELAYED_MESSAGES = 'delayed and unacknowledged messages';
/** Values that let a broker drop a message that it cannot write, and the kind of messages affected. */
const VALUES_THAT_DROP_MESSAGES: readonly (readonly [name: string, value: RegExp, messages: string])[] = [
  ['timerEnableRetryUntilSuccess', OFF, DELAYED_MESSAGES],
  ['timerSkipUnknownError', ON, DELAYED_MESSAGES],
  ['timerRocksDBEnable', ON, DELAYED_MESSAGES],
  ['enableScheduleAsyncDeliver', ON, 'retries and messages with a delay level'],
  ['skipWhenCKRePutReachMaxTimes', ON, 'unacknowledged messages'],
  ['popConsumerKVServiceEnable', ON, 'unacknowledged messages'],
];

/** Rejects each broker property that would break the cluster, its health checks or its guarantees. */
export function checkBrokerRules(
  problems: Problems,
  given: readonly GivenProperty[],
  facts: BrokerFacts,
): void {
  for (const { name, value, rule, fix = 'delete this line', holds = true } of rules(given, facts)) {
    const found = given.find((each) => each.name === name && value.test(each.value));
    if (holds && found !== undefined)
      problems.add(`${found.source} must not ${rule}, got ${quoteProperty(found)}: ${fix}`);
  }
  for (const [beat, limit] of heartbeats(facts)) {
    const [every, within] = [numberOf(given, ...beat), numberOf(given, ...limit)];
    if (every < within) continue;
    problems.add(
      `${beat[0]} must be below ${limit[0]}, or a healthy broker would be treated as failed, ` +
        `got ${every} and ${within}: make the first at most half of the second`,
    );
  }
}

/** Warns about properties that lose messages, or do less than they seem to. */
export function brokerWarnings(given: readonly GivenProperty[], facts: BrokerFacts): readonly string[] {
  const warnings = VALUES_THAT_DROP_MESSAGES.flatMap(([name, value, messages]) =>
    given
      .filter((each) => each.name === name && value.test(each.value))
      .map(
        (each) =>
          `${quoteProperty(each)} lets a broker drop ${messages} that it cannot write when they are due, ` +
          'such as on a full disk: delete this line',
      ),
  );
  const size = numberOf(given, 'maxMessageSize', 0);
  if (size > 16 * MIB) {
    warnings.push(
      `maxMessageSize is ${size}, but servers and remoting clients close a connection at a request of ` +
        `${16 * MIB} bytes: keep messages below that`,
    );
  }
  const slots = numberOf(given, 'timerRollWindowSlot', 0);
  const hours = (slots * numberOf(given, 'timerPrecisionMs', STORE_LAYOUT.timerPrecisionMs)) / 3_600_000;
  if (hours >= facts.retentionHours) {
    warnings.push(
      `timerRollWindowSlot is ${slots}, so a message with a delay of ${facts.retentionHours} hours may be ` +
        'deleted before it is due: delete this line',
    );
  }
  return warnings;
}

function rules(given: readonly GivenProperty[], facts: BrokerFacts): readonly Rule[] {
  const { replication, copies, authentication, directMiB } = facts;
  const isElected = replication === 'controllers';
  const fileBytes = numberOf(given, 'mappedFileSizeCommitLog', STORE_LAYOUT.mappedFileSizeCommitLog);
  const poolMiB = Math.ceil((numberOf(given, 'transientStorePoolSize', 5) * fileBytes) / MIB);
  const timer = 'stop the timer, which gRPC consumers and delayed messages need';
  const route = 'hide the topic by which the proxies find the brokers';
  return [
    {
      name: 'enableDLegerCommitLog',
      value: ON,
      holds: isElected || copies > 1,
      rule: "turn on DLedger, since a broker cannot run it beside the cluster's replication",
      fix: "delete this line, since replication 'controllers' elects masters too",
    },
    {
      name: 'enableControllerMode',
      value: ON,
      holds: !isElected,
      rule: 'ask for controllers',
      fix: "use replication 'controllers'",
    },
    {
      name: 'brokerRole',
      value: /^SYNC_MASTER *$/i,
      holds: replication === 'async',
      rule: "contradict replication 'async'",
      fix: "use replication 'sync'",
    },
    {
      name: 'aclEnable',
      value: ON,
      holds: !authentication,
      rule: 'contradict authentication: false',
      fix: 'leave out one of the two',
    },
    {
      name: 'flushDiskType',
      value: /^(?!A?SYNC_FLUSH *$)/,
      rule: 'name an unknown flush type, which a broker treats as ASYNC_FLUSH',
      fix: 'write SYNC_FLUSH or ASYNC_FLUSH, and nothing after it',
    },
    {
      name: 'minInSyncReplicas',
      value: /./,
      holds: isElected && numberOf(given, 'minInSyncReplicas', 1) > copies,
      rule: `exceed the ${copies} copies of a group, since the group would accept no messages`,
      fix: 'lower it, or raise copies',
    },
    {
      name: 'transientStorePoolEnable',
      value: /^true$/i,
      holds: poolMiB > directMiB,
      rule: `ask for a pool of ${poolMiB} MiB, since a broker has ${directMiB} MiB for buffers`,
      fix: 'delete this line, or raise memoryMiB.broker (memoryMiB in YAML)',
    },
    { name: 'timerWheelEnable', value: OFF, rule: timer },
    { name: 'timerStopEnqueue', value: ON, rule: timer },
    { name: 'timerStopDequeue', value: ON, rule: timer },
    { name: 'clusterTopicEnable', value: OFF, rule: route, holds: authentication },
    { name: 'brokerTopicEnable', value: OFF, rule: route },
    { name: 'duplicationEnable', value: ON, rule: 'keep a broker from registering and replicating' },
    { name: 'asyncLearner', value: ON, holds: isElected && copies > 1, rule: 'keep all slaves out of sync' },
    {
      name: 'syncFromLastFile',
      value: ON,
      holds: isElected,
      rule: 'leave a new replica without older messages',
    },
    { name: 'haMasterAddress', value: /\S/, holds: copies > 1, rule: 'name one master for all slaves' },
    { name: 'bindAddress', value: /^(?!(?:0\.0\.0\.0|::) *$)/, rule: 'bind all brokers to one address' },
    {
      name: 'brokerPermission',
      value: /^(?![67] *$)/,
      rule: 'limit a whole broker, since each deploy lifts that limit',
      fix: 'use the permission of addTopic (topics.NAME.permission in YAML)',
    },
    {
      name: 'configBlackList',
      value: /brokerPermission|startAcceptSendRequestTimeStamp|fileReservedTime/,
      rule: 'lock a setting that deploys and the disk watchdog change',
      fix: 'take brokerPermission, startAcceptSendRequestTimeStamp and fileReservedTime off the list',
    },
  ];
}

type Preset = readonly [name: string, preset: number];

/** Lists each heartbeat interval with the timeout that it must stay below. */
function heartbeats({ replication, copies }: BrokerFacts): readonly (readonly [Preset, Preset])[] {
  const [toMaster, toServers]: readonly [Preset, Preset] = [
    ['haSendHeartbeatInterval', 1000],
    ['brokerHeartbeatInterval', 1000],
  ];
  const isElected = replication === 'controllers';
  const pairs: readonly (readonly [boolean, Preset, Preset])[] = [
    [copies > 1, toMaster, ['haHousekeepingInterval', 20_000]],
    [copies > 1 && isElected, toMaster, ['haMaxTimeSlaveNotCatchup', FAILOVER.haMaxTimeSlaveNotCatchup]],
    [copies > 1 && !isElected, toServers, ['brokerNotActiveTimeoutMillis', 10_000]],
    [isElected, toServers, ['controllerHeartBeatTimeoutMills', FAILOVER.controllerHeartBeatTimeoutMills]],
  ];
  return pairs.flatMap(([holds, beat, limit]) => (holds ? [[beat, limit] as const] : []));
}
