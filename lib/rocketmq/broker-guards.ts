import { readableFile } from '../core/model/server-service';
import { FileSpec, SCRIPTS_DIRECTORY } from '../core/model/service';
import { pythonModule } from '../core/node/python-module';
import { pythonScript } from '../core/node/script';
import { STORE_LAYOUT } from './config/broker-rules';
import { ServerSettings } from './config/server-settings';
import { numberOf } from './config/value-kinds';
import { RocketMqService } from './services';

const SETTINGS = `${SCRIPTS_DIRECTORY}/rocketmq-settings`;

/** Describes the checks that protect a broker's messages at startup, at run time and before a change. */
export function brokerGuards(
  settings: ServerSettings,
  isElected: boolean,
): Required<Pick<RocketMqService, 'files' | 'scripts' | 'operations'>> {
  const { retentionHours, isRetentionGiven, brokerProperties } = settings;
  // The settings are arguments, since a broker that gets another image is given no files to check.
  const check = [
    SETTINGS,
    'check',
    `enableControllerMode=${isElected}`,
    ...Object.entries(STORE_LAYOUT).map(
      ([name, size]) => `${name}=${numberOf(brokerProperties, name, size)}`,
    ),
    ...(isRetentionGiven ? [] : [`fileReservedTime=${retentionHours}`]),
  ];
  return {
    files: isRetentionGiven ? [retentionFile(retentionHours)] : [],
    scripts: [
      ...[isElected ? 'rocketmq-elected' : 'rocketmq-fixed', 'rocketmq-watch'].map(pythonScript),
      pythonModule(isElected ? 'rocketmq_election' : 'rocketmq_refill'),
      ...['rocketmq_peers', 'rocketmq_store', 'rocketmq_truncation'].map(pythonModule),
      { ...pythonModule('rocketmq_provision'), needsRollOut: true },
      pythonScript('rocketmq-settings'),
    ],
    operations: { check, upgrade: check, reload: [SETTINGS, 'reload'] },
  };
}

/** Tells a broker that its retention is set explicitly, and may therefore be shortened. */
function retentionFile(hours: number): FileSpec {
  return readableFile('/etc/rocketmq/retention-hours', `${hours}\n`, 'reload');
}
