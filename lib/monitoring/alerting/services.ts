/**
 * Describes the services that deliver alerts to the receivers.
 *
 * All notifications go through the relay. Three chat services report errors with HTTP status 200 and two need
 * signatures, and Alertmanager supports neither. Sending all kinds the same way keeps every secret out of
 * Alertmanager's configuration and log.
 */
import { privateFile, readableFile } from '../../core/model/hosts/server-service';
import { Command, FileSpec, SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/hosts/service';
import { shownByChecksum } from '../../core/model/hosts/shown-parts';
import { shortDigest } from '../../core/model/text/digest';
import { listScripts } from '../../core/node/archive';
import { CommonSettings } from '../../core/server-group';
import { DATA_FOLDER, MONITORING_USER, monitoringService } from '../service';
import { renderAlertmanagerConfig } from './alertmanager-config';
import { AlertingPorts, alertingVariables, USUAL_ALERTING_PORTS } from './ports';
import { Alerting, relayConfig } from './relay-config';

const ALERTMANAGER_FILE = '/etc/monitoring/alertmanager.json';
const RELAY_FILE = '/etc/monitoring/relay.json';
const RELAY_VERSION_FILE = '/etc/monitoring/relay.version';

/**
 * Describes `relay` and `alertmanager`. Both also run without receivers, so adding one restarts nothing.
 * @param overview the files of the overview page, which the relay serves
 */
export function alertingServices(
  settings: CommonSettings,
  alerting: Alerting,
  ports = USUAL_ALERTING_PORTS,
  overview: readonly FileSpec[] = [],
): readonly ServiceSpec[] {
  return [relay(settings, alerting, ports, overview), alertmanager(settings, ports)];
}

/** Lists the tools of `cdktf-brokers cli`. They run in the service `alertmanager`. */
export function alertingTools(ports = USUAL_ALERTING_PORTS): Record<string, Command> {
  return {
    alerts: ['python3', '-B', `${SCRIPTS_DIRECTORY}/alerts`],
    // A silence needs an author, and containers have no user name.
    amtool: [
      'env',
      'USER=cdktf-brokers',
      'amtool',
      `--alertmanager.url=http://127.0.0.1:${ports.alertmanager}`,
    ],
  };
}

function alertmanager(settings: CommonSettings, ports: AlertingPorts): ServiceSpec {
  return monitoringService(settings, {
    name: 'alertmanager',
    label: 'Alertmanager',
    programs: ['alertmanager', 'amtool', 'python3'],
    command: [
      'alertmanager',
      `--config.file=${ALERTMANAGER_FILE}`,
      `--storage.path=${DATA_FOLDER}`,
      `--web.listen-address=127.0.0.1:${ports.alertmanager}`,
      '--cluster.listen-address=',
      // Silences reach the disk this often, and at an orderly stop.
      '--data.maintenance-interval=1m',
      // vmalert sends each alert again within this time. Until then an inhibiting one may be missing.
      '--dispatch.start-delay=40s',
      ...(settings.logFormat === 'json' ? ['--log.format=json'] : []),
    ],
    environment: alertingVariables(ports),
    localPorts: [ports.alertmanager],
    readyAt: `${ports.alertmanager}/-/ready`,
    hasData: true,
    reservedMemoryMiB: 64,
    files: [readableFile(ALERTMANAGER_FILE, renderAlertmanagerConfig(ports.relay), 'restart')],
  });
}

function relay(
  settings: CommonSettings,
  alerting: Alerting,
  ports: AlertingPorts,
  overview: readonly FileSpec[],
): ServiceSpec {
  const { text, secrets } = relayConfig(alerting, settings.logFormat ?? 'text');
  return monitoringService(settings, {
    name: 'relay',
    label: 'Relay',
    programs: ['python3'],
    command: ['python3', '-B', `${SCRIPTS_DIRECTORY}/relay`, RELAY_FILE, DATA_FOLDER],
    environment: alertingVariables(ports),
    localPorts: [ports.relay],
    readyAt: `${ports.relay}/metrics`,
    hasData: true,
    reservedMemoryMiB: 64,
    files: [
      // The relay notices a changed file by itself.
      privateFile(RELAY_FILE, text, 'reload', MONITORING_USER),
      // Python reads its code only at the start, so an upgrade of the package must restart the relay.
      readableFile(RELAY_VERSION_FILE, shortDigest(JSON.stringify(listScripts('monitoring'))), 'restart'),
      ...overview.map(shownByChecksum),
    ],
    secrets,
  });
}
