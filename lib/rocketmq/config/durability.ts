/** The properties that `rocketmq_durability.py` compares with the running brokers. It has their defaults. */
const DURABILITY_PROPERTIES = [
  'allAckInSyncStateSet',
  'asyncLearner',
  'brokerRole',
  'cleanFileForciblyEnable',
  'duplicationEnable',
  'enableAutoInSyncReplicas',
  'enableControllerMode',
  'flushCommitLogLeastPages',
  'flushDiskType',
  'flushIntervalCommitLog',
  'inSyncReplicas',
  'minInSyncReplicas',
  'skipWhenCKRePutReachMaxTimes',
  'syncFromLastFile',
  'timerEnableRetryUntilSuccess',
  'timerSkipUnknownError',
];

/**
 * Picks the durability settings from the configuration of a group's first broker, spelled as a running broker
 * reports them. A value with trailing text becomes null, since a broker may ignore it.
 */
export function listDurability(configuration: string): Readonly<Record<string, string | null>> {
  const lines = [...configuration.matchAll(/^(\w+)=(.*)$/gm)];
  return Object.fromEntries(
    lines.flatMap(([, name = '', value = '']) =>
      DURABILITY_PROPERTIES.includes(name) ? [[name, normalize(value)]] : [],
    ),
  );
}

function normalize(value: string): string | null {
  if (/^[+-]?\d+$/.test(value)) return String(Number(value));
  if (/^(?:true|false)$/i.test(value)) return value.toLowerCase();
  return /^\w+$/.test(value) ? value : null;
}
