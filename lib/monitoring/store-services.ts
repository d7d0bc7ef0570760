import { privateFile, readableFile } from '../core/model/hosts/server-service';
import { FileSpec, SCRIPTS_DIRECTORY, ServiceSpec } from '../core/model/hosts/service';
import { shownByChecksum } from '../core/model/hosts/shown-parts';
import { tcpPort } from '../core/model/network/ports';
import { Login } from '../core/model/secrets/login';
import { ISecret, NamedSecret, secretPlaceholder } from '../core/model/secrets/secret';
import { CommonSettings } from '../core/server-group';
import { clientCertificate, withCertificates } from '../core/tls/served-certificate';
import { AlertingPorts } from './alerting/ports';
import { ClusterView } from './config/cluster-view';
import { renderDashboard, renderStates } from './config/dashboard';
import { AlertWording, HEARTBEAT, ruleGroup } from './config/rule-groups';
import { passwordName, scrapeJobs } from './config/scrape-jobs';
import { MONITORING, MONITORING_PORTS } from './product';
import { DATA_FOLDER, MONITORING_USER, MonitoringService, monitoringService } from './service';

const FOLDER = '/etc/monitoring';
const PASSWORDS = `${FOLDER}/passwords`;
const CERTIFICATE = `${FOLDER}/tls.pem`;
const ADMINISTRATOR = 'administrator';
const { pages, vmalert } = MONITORING_PORTS;
/** Share of a machine with 2 GiB that VictoriaMetrics may fill with caches. */
const CACHE_MIB = 512;

/** Holds what VictoriaMetrics and vmalert are made from. */
export interface Store {
  readonly settings: CommonSettings;
  readonly address: string;
  readonly administrator: Login;
  readonly views: readonly ClusterView[];
  readonly wording: AlertWording;
  readonly retentionDays: number;
  readonly alertingPorts: AlertingPorts;
}

/**
 * Describes VictoriaMetrics, which scrapes, stores and charts the metrics.
 *
 * It was chosen because it does all three in one program, which can be built without access to a registry.
 */
export function victoriaMetrics({
  settings,
  address,
  administrator,
  views,
  retentionDays,
  alertingPorts,
}: Store): ServiceSpec {
  const logins = new Map<string, ISecret>([[ADMINISTRATOR, administrator.password]]);
  for (const view of views)
    for (const each of view.endpoints)
      if (each.login) logins.set(passwordName(view, each), each.login.password);
  const secrets = [...logins].map(([name, secret]) => ({ name, secret }));
  const jobs = views.flatMap((view) => scrapeJobs(view, PASSWORDS));
  const { tls } = settings;
  const service = monitoringService(settings, {
    name: 'victoria-metrics',
    label: 'VictoriaMetrics',
    programs: ['victoria-metrics', ...(tls === undefined ? [] : ['openssl'])],
    command: [
      'victoria-metrics',
      ...loggerFlags(settings),
      ...(tls === undefined ? [`-httpListenAddr=:${pages}`] : listTlsFlags(address)),
      `-httpAuth.username=${administrator.name}`,
      `-httpAuth.password=file://${PASSWORDS}/${ADMINISTRATOR}`,
      `-storageDataPath=${DATA_FOLDER}`,
      `-retentionPeriod=${retentionDays}d`,
      `-memory.allowedBytes=${CACHE_MIB}MiB`,
      `-promscrape.config=${FOLDER}/scrape.json`,
      '-promscrape.configCheckInterval=5s',
      '-promscrape.suppressScrapeErrorsDelay=5m',
      // By default a query sees a sample only after 30 s.
      '-search.latencyOffset=2s',
      // A rule names every queue that has a threshold.
      '-search.maxQueryLen=1MiB',
      // The relay serves the overview page, and passes all other requests on to vmalert.
      `-vmalert.proxyURL=http://127.0.0.1:${alertingPorts.relay}/proxied`,
      `-vmui.customDashboardsPath=${FOLDER}/dashboards`,
    ],
    readyAt: `${pages}/health`,
    hasData: true,
    reservedMemoryMiB: 2 * CACHE_MIB,
    ports: [{ ...tcpPort('pages', pages, 'clients'), isForOperators: true }],
    files: [
      jsonFile('scrape.json', { scrape_configs: jobs }),
      shownByChecksum(readableFile(`${FOLDER}/dashboards/states.json`, renderStates(views), 'none')),
      ...views.map((view) =>
        shownByChecksum(
          readableFile(`${FOLDER}/dashboards/${dashboardName(view)}.json`, renderDashboard(view), 'none'),
        ),
      ),
      ...secrets.map(passwordFile),
    ],
    secrets,
    ...defineFileCheck('victoria-metrics', '-promscrape.config', 'scrape.json'),
  });
  if (tls === undefined) return service;
  const served = { path: CERTIFICATE, owner: MONITORING_USER, onChange: 'restart', ports: [pages] } as const;
  return withCertificates(service, address, [{ ...clientCertificate(tls, [address]), ...served }]);
}

/** The host's own services, and a tunnel, use the same port on the loopback address without TLS. */
function listTlsFlags(address: string): readonly string[] {
  return [
    `-httpListenAddr=127.0.0.1:${pages},${address}:${pages}`,
    '-tls=false,true',
    `-tlsCertFile=${CERTIFICATE}`,
    `-tlsKeyFile=${CERTIFICATE}`,
  ];
}

/** Describes vmalert, which evaluates the rules against VictoriaMetrics and notifies Alertmanager. */
export function ruleEvaluator({
  settings,
  administrator,
  views,
  wording,
  alertingPorts,
}: Store): ServiceSpec {
  const secret = { name: ADMINISTRATOR, secret: administrator.password };
  return monitoringService(settings, {
    name: 'vmalert',
    label: 'vmalert',
    programs: ['vmalert'],
    command: [
      'vmalert',
      ...loggerFlags(settings),
      `-httpListenAddr=127.0.0.1:${vmalert}`,
      // The last two keep the state of alerts over a restart.
      ...['datasource', 'remoteRead', 'remoteWrite'].flatMap((use) => [
        `-${use}.url=http://127.0.0.1:${pages}`,
        `-${use}.basicAuth.username=${administrator.name}`,
        `-${use}.basicAuth.passwordFile=${PASSWORDS}/${ADMINISTRATOR}`,
      ]),
      `-notifier.url=http://127.0.0.1:${alertingPorts.alertmanager}`,
      `-rule=${FOLDER}/rules.json`,
      '-configCheckInterval=5s',
      '-rule.evalDelay=2s',
      // Alertmanager keeps an alert four times as long, which outlasts a restart.
      '-rule.resendDelay=30s',
    ],
    readyAt: `${vmalert}/health`,
    localPorts: [vmalert],
    hasData: false,
    reservedMemoryMiB: 128,
    files: [
      jsonFile('rules.json', { groups: [HEARTBEAT, ...views.map((view) => ruleGroup(view, wording))] }),
      passwordFile(secret),
    ],
    secrets: [secret],
    ...defineFileCheck('vmalert', '-rule', 'rules.json'),
  });
}

/** Lets `program` read the changed file `name` before a deploy installs it. */
function defineFileCheck(program: string, flag: string, name: string): Pick<MonitoringService, 'operations'> {
  const check = [`${SCRIPTS_DIRECTORY}/monitoring-check`, program, flag, `${FOLDER}/${name}`];
  return { operations: { check } };
}

/** The pages sort by these names, and open the first. */
function dashboardName({ cluster, product, backends = [] }: ClusterView): string {
  if (product === MONITORING.kind) return `self-${cluster}`;
  return `${backends.length > 0 ? 'front' : 'cluster'}-${cluster}`;
}

function loggerFlags({ logFormat }: CommonSettings): readonly string[] {
  return logFormat === 'json' ? ['-loggerFormat=json'] : [];
}

/** Both programs read YAML, of which JSON is a part. They notice a changed file by themselves. */
function jsonFile(name: string, value: object): FileSpec {
  return readableFile(`${FOLDER}/${name}`, JSON.stringify(value, undefined, 2), 'reload');
}

function passwordFile({ name }: NamedSecret): FileSpec {
  return privateFile(`${PASSWORDS}/${name}`, secretPlaceholder(name, 'raw'), 'restart', MONITORING_USER);
}
