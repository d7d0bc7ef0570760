import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { INHIBIT_RULES, InhibitRule } from '../alerting/inhibit-rules';
import { ExportedCluster, MONITORING_FILE } from './exported-cluster';
import { renderGrafanaDashboard, renderGrafanaOverview } from './grafana-dashboard';

/** The files for one stack, and what people must still do. */
export interface MonitoringExport {
  /** File contents, keyed by relative path. */
  readonly files: Readonly<Record<string, string>>;
  readonly notes: readonly string[];
}

/**
 * Renders the files for Prometheus, Alertmanager and Grafana. The same stack gives the same bytes.
 * @param directory of the synthesised stack
 * @throws Error when nothing is watched, and for two clusters of one name
 */
export function exportMonitoring(stack: string, directory: string): MonitoringExport {
  const clusters = clustersIn(stack, directory);
  const names = clusters.map(({ cluster }) => cluster);
  const files = {
    'prometheus/scrape.yaml': yamlFile('Name this file in scrape_config_files of prometheus.yml.', {
      scrape_configs: clusters.flatMap(({ jobs }) => jobs),
    }),
    'prometheus/rules.yaml': yamlFile('Name this file in rule_files of prometheus.yml.', {
      groups: clusters.map(({ rules }) => rules),
    }),
    'alertmanager/inhibit-rules.yaml': yamlFile(
      'Add these to alertmanager.yml, and route severity="none" to an empty receiver.',
      { inhibit_rules: INHIBIT_RULES.map((rule) => limitToClusters(names, rule)) },
    ),
    'grafana/all_clusters.json': renderGrafanaOverview(stack, names),
    ...Object.fromEntries(
      clusters.map((each) => [`grafana/${each.cluster}.json`, renderGrafanaDashboard(stack, each)]),
    ),
  };
  return { files, notes: notesOn(stack, clusters) };
}

/** Prefers the clusters of an `ExternalMonitoring`, since only their firewalls admit another Prometheus. */
function clustersIn(stack: string, directory: string): readonly ExportedCluster[] {
  const path = join(directory, MONITORING_FILE);
  const all = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as ExportedCluster[]) : [];
  if (all.length === 0)
    throw new Error(
      `Stack ${stack} watches no cluster. Add an ExternalMonitoring, and call its watch method (needs TypeScript).`,
    );
  const external = all.filter(({ scraper }) => scraper === 'external');
  const byName = new Map<string, ExportedCluster>();
  for (const each of external.length > 0 ? external : all) {
    const first = byName.get(each.cluster) ?? each;
    if (!isDeepStrictEqual(first.jobs, each.jobs))
      throw new Error(`Stack ${stack} watches two clusters called ${each.cluster}. Rename one of them.`);
    byName.set(each.cluster, first);
  }
  return [...byName.values()];
}

/** Limits a rule to our clusters, because other alerts may have the same names without our labels. */
function limitToClusters(clusters: readonly string[], rule: InhibitRule): InhibitRule {
  const own = `cluster=~"${clusters.join('|')}"`;
  return {
    ...rule,
    source_matchers: [...rule.source_matchers, own],
    target_matchers: [...rule.target_matchers, own],
  };
}

function notesOn(stack: string, clusters: readonly ExportedCluster[]): readonly string[] {
  const passwords = clusters.flatMap(({ cluster, logins }) =>
    Object.entries(logins).map(
      ([file, user]) =>
        `Put a password into prometheus/${file}. This prints it: npx cdktf-brokers connect ${stack} ${cluster} --user ${user}`,
    ),
  );
  const closed =
    'Firewalls admit only the monitoring host to these targets. ' +
    'Add an ExternalMonitoring for yours (needs TypeScript).';
  return [...passwords, ...(clusters.some(({ scraper }) => scraper === 'own') ? [closed] : [])];
}

/** The programs read YAML 1.1, in which a name such as `on` needs quotes. */
function yamlFile(use: string, value: object): string {
  const text = stringify(value, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false });
  return `# Written by cdktf-brokers export-monitoring.\n# ${use}\n${text}`;
}
