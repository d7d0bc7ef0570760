import { readableFile } from '../core/model/hosts/server-service';
import { Command, FileSpec } from '../core/model/hosts/service';
import { DELETE_WHEN } from './config/broker-conf';
import { STORE_LAYOUT } from './config/broker-rules';
import { ServerSettings } from './config/server-settings';
import { numberOf } from './config/value-kinds';
import { NODE } from './product';
import { RocketMqService } from './services';

/** The properties besides `fileReservedTime` that `rocketmq_retention.py` compares. */
const RETENTION_PROPERTIES = [
  'deleteWhen',
  'diskMaxUsedSpaceRatio',
  'diskSpaceCleanForciblyRatio',
  'diskSpaceWarningLevelRatio',
  'transactionCheckMax',
];

/** Lists the retention settings that the code sets, by property. */
export function listRetention(settings: ServerSettings): Readonly<Record<string, string>> {
  const given = settings.brokerProperties.filter(({ name }) => RETENTION_PROPERTIES.includes(name));
  return {
    deleteWhen: DELETE_WHEN,
    ...(settings.isRetentionGiven && { fileReservedTime: String(settings.retentionHours) }),
    ...Object.fromEntries(given.map(({ name, value }) => [name, value.trim()])),
  };
}

/** Describes the checks that protect a broker's messages at startup, at run time and before a change. */
export function brokerGuards(
  settings: ServerSettings,
  isElected: boolean,
): Required<Pick<RocketMqService, 'files' | 'operations'>> {
  const { retentionHours, isRetentionGiven, brokerProperties } = settings;
  // The settings are arguments, since a broker that gets another image is given no files to check.
  const check = [
    NODE,
    'check',
    `enableControllerMode=${isElected}`,
    ...Object.entries(STORE_LAYOUT).map(
      ([name, size]) => `${name}=${numberOf(brokerProperties, name, size)}`,
    ),
    ...(isRetentionGiven ? [] : [`fileReservedTime=${retentionHours}`]),
  ];
  return {
    files: isRetentionGiven ? [retentionFile(retentionHours)] : [],
    operations: {
      check,
      upgrade: check,
      reload: [NODE, 'reload'],
      remember: [NODE, 'remember'],
      lostByRestart: [NODE, 'lost-by-restart'],
    },
  };
}

/**
 * Returns the check that stops a deploy whose defaults would fill the disks or memory of a running cluster.
 * @param layout has the memory of a broker and the groups only if `copies` has the default for controllers
 */
export function checkSpace(
  { retentionHours, isRetentionGiven }: ServerSettings,
  layout: { readonly brokerMiB?: number; readonly groups?: object; readonly hasOneMachine: boolean },
): Command {
  const defaults = { ...(!isRetentionGiven && { hours: retentionHours }), ...layout };
  return [NODE, 'check-space', JSON.stringify(defaults)];
}

/** Tells a broker that its retention is set explicitly, and may therefore be shortened. */
function retentionFile(hours: number): FileSpec {
  return readableFile('/etc/rocketmq/retention-hours', `${hours}\n`, 'reload');
}
