import { ClusterView, PanelRow } from '../config/cluster-view';
import { AlertWording, RuleGroup, ruleGroup } from '../config/rule-groups';
import { passwordName, ScrapeJob, scrapeJobs } from '../config/scrape-jobs';

/** Lists the `ExportedCluster`s of a stack, in its synthesised folder. */
export const MONITORING_FILE = 'monitoring.json';

/** Prometheus looks for it beside the file that names it. */
const PASSWORDS = 'passwords';

/** Says whether a `Monitoring` or an `ExternalMonitoring` watches. */
export type Scraper = 'own' | 'external';

/** All that another Prometheus and Grafana need to know of a cluster. It has no secret. */
export interface ExportedCluster {
  readonly cluster: string;
  readonly product: string;
  readonly scraper: Scraper;
  readonly jobs: readonly ScrapeJob[];
  /** The user of each file with a password that `jobs` name. */
  readonly logins: Readonly<Record<string, string>>;
  readonly rules: RuleGroup;
  readonly rows: readonly PanelRow[];
}

export function exportedCluster(view: ClusterView, wording: AlertWording, scraper: Scraper): ExportedCluster {
  const { cluster, product, endpoints, rows } = view;
  const logins = endpoints.flatMap((each) =>
    each.login ? [[`${PASSWORDS}/${passwordName(view, each)}`, each.login.name] as const] : [],
  );
  return {
    cluster,
    product,
    scraper,
    jobs: scrapeJobs(view, PASSWORDS),
    logins: Object.fromEntries(logins),
    rules: ruleGroup(view, wording),
    rows,
  };
}
