/** Describes the services that take a firing alert to people. */
import { ErrorSubject } from '../../core/model/errors';
import { privateFile, readableFile } from '../../core/model/server-service';
import { Command, SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/service';
import { pythonModule } from '../../core/node/python-module';
import { pythonScript } from '../../core/node/script';
import { CommonSettings } from '../../core/server-group';
import { MONITORING_PORTS } from '../product';
import { DATA_FOLDER, MONITORING_USER, monitoringService } from '../service';
import { RELAY_PORT, renderAlertmanagerConfig } from './alertmanager-config';
import { Alerting, assertAlerting, relayConfig } from './relay-config';

const ALERTMANAGER_FILE = '/etc/monitoring/alertmanager.json';
const RELAY_FILE = '/etc/monitoring/relay.json';
const ALERTMANAGER_ADDRESS = `127.0.0.1:${MONITORING_PORTS.alertmanager}`;
const SHARED_MODULES = ['alerts_api', 'relay_message'];

/**
 * Describes `relay` and `alertmanager`. Both also run without receivers, so adding one restarts nothing.
 * @throws ValidationError for an entry of `notify` that is no receiver, and for a heartbeat in plain text
 */
export function alertingServices(
  subject: ErrorSubject,
  settings: CommonSettings,
  alerting: Alerting,
): readonly ServiceSpec[] {
  assertAlerting(subject, alerting);
  return [relay(settings, alerting), alertmanager(settings)];
}

/** Lists the tools of `cdktf-brokers cli`. They run in the service `alertmanager`. */
export function alertingTools(): Record<string, Command> {
  return {
    alerts: ['python3', '-B', `${SCRIPTS_DIRECTORY}/alerts`],
    // A silence needs an author, and containers have no login name.
    amtool: ['env', 'USER=cdktf-brokers', 'amtool', `--alertmanager.url=http://${ALERTMANAGER_ADDRESS}`],
  };
}

function alertmanager(settings: CommonSettings): ServiceSpec {
  return monitoringService(settings, {
    name: 'alertmanager',
    label: 'Alertmanager',
    programs: ['alertmanager', 'amtool', 'python3'],
    command: [
      'alertmanager',
      `--config.file=${ALERTMANAGER_FILE}`,
      `--storage.path=${DATA_FOLDER}`,
      `--web.listen-address=${ALERTMANAGER_ADDRESS}`,
      '--cluster.listen-address=',
      // Silences reach the disk this often, and at an orderly stop.
      '--data.maintenance-interval=1m',
      // vmalert sends each alert again within this time. Until then an inhibiting one may be missing.
      '--dispatch.start-delay=40s',
      ...(settings.logFormat === 'json' ? ['--log.format=json'] : []),
    ],
    readyAt: `${MONITORING_PORTS.alertmanager}/-/ready`,
    hasData: true,
    reservedMemoryMiB: 64,
    files: [readableFile(ALERTMANAGER_FILE, renderAlertmanagerConfig(), 'restart')],
    scripts: [pythonScript('alerts'), ...SHARED_MODULES.map(pythonModule)],
  });
}

function relay(settings: CommonSettings, alerting: Alerting): ServiceSpec {
  const { text, secrets } = relayConfig(alerting, settings.logFormat ?? 'text');
  return monitoringService(settings, {
    name: 'relay',
    label: 'Relay',
    programs: ['python3'],
    command: ['python3', '-B', `${SCRIPTS_DIRECTORY}/relay`, RELAY_FILE, DATA_FOLDER],
    readyAt: `${RELAY_PORT}/metrics`,
    hasData: true,
    reservedMemoryMiB: 64,
    // The relay notices a changed file by itself.
    files: [privateFile(RELAY_FILE, text, 'reload', MONITORING_USER)],
    scripts: [
      pythonScript('relay'),
      ...[...SHARED_MODULES, 'relay_outbox', 'relay_receivers'].map(pythonModule),
    ],
    secrets,
  });
}
