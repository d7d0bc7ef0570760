import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { Peer } from '../core/connections/peer';
import { ValidationError } from '../core/model/errors';
import { has, kindOf } from '../core/model/options/option-kinds';
import { omitUndefined } from '../core/model/options/options';
import { GroupMetrics } from '../core/model/product/metrics';
import { listBesideStack } from '../core/terraform/synth/beside-stack';
import { IWatchable, WatchedGroup } from '../core/watching/watchable';
import { alertOf, AlertOptions, panelOf, PanelOptions, ThresholdOptions, thresholdsOf } from './additions';
import { ClusterAddition, ClusterView, clusterViews } from './config/cluster-view';
import { AlertWording } from './config/rule-groups';
import { exportedCluster, MONITORING_FILE, Scraper } from './export/exported-cluster';

/** Names of alerts that exist only with a threshold, or that are sent to nobody. */
const RESERVED_ALERTS = [
  'QueueBacklog',
  'QueueDeadLetters',
  'ConsumerLag',
  'DeadLetters',
  'RollOut',
  'Heartbeat',
];

/** Lists the clusters and pairs that one scraper watches. */
export class WatchList {
  private readonly watched = new Map<IWatchable, readonly WatchedGroup[]>();
  /** The name of each cluster's stack. */
  private readonly stacks = new Map<string, string>();
  private readonly additions: ClusterAddition[] = [];

  public constructor(
    private readonly owner: Construct,
    private readonly scraper: Peer,
  ) {}

  /** The groups of hosts, each with the construct that it belongs to. */
  public get groups(): readonly (WatchedGroup & { readonly title: string })[] {
    const all = [...this.watched].flatMap(([watchable, groups]) =>
      groups.map((group) => ({ ...group, title: titleOf(watchable) })),
    );
    // A Kafka mirror is watched with its cluster, and may be named too.
    return all.filter((group, index) => all.findIndex(({ metrics }) => metrics === group.metrics) === index);
  }

  /**
   * Makes `watchable` expose its metrics to the scraper. Does nothing the second time.
   * @returns the groups that are new
   * @throws ValidationError for anything but a cluster or a pair, and for a name that another one has
   */
  public add(watchable: IWatchable): readonly WatchedGroup[] {
    if (this.watched.has(watchable)) return [];
    if (!has(watchable, 'exposeMetrics')) {
      throw new ValidationError(
        this.owner,
        `watch accepts only clusters and HAProxy pairs that this library runs, got ${titleOf(watchable)}. Remove it from the call.`,
      );
    }
    const groups = watchable.exposeMetrics(this.scraper);
    const known = this.groups;
    const added = groups.filter((group) => known.every(({ metrics }) => metrics !== group.metrics));
    const names = added.map(({ metrics }) => metrics().cluster);
    const twin = known.find(({ metrics }) => names.includes(metrics().cluster));
    if (twin !== undefined) {
      throw new ValidationError(
        this.owner,
        `Watched clusters must have different names, got ${twin.metrics().cluster} for ${twin.title} and ${titleOf(watchable)}. Rename one of them.`,
      );
    }
    this.watched.set(watchable, groups);
    if (Construct.isConstruct(watchable))
      for (const name of names) this.stacks.set(name, TerraformStack.of(watchable).node.id);
    return added;
  }

  public addThreshold(watchable: IWatchable, options: ThresholdOptions): void {
    const metrics = this.metricsOf(watchable);
    this.additions.push({ cluster: metrics.cluster, thresholds: thresholdsOf(this.owner, metrics, options) });
  }

  /** @throws ValidationError for the name of another alert of that cluster */
  public addAlert(watchable: IWatchable, options: AlertOptions): void {
    const { cluster } = this.metricsOf(watchable);
    const alert = alertOf(this.owner, cluster, options);
    const taken = this.views().flatMap((view) => (view.cluster === cluster ? view.alerts : []));
    if ([...taken.map(({ name }) => name), ...RESERVED_ALERTS].includes(alert.name)) {
      throw new ValidationError(
        this.owner,
        `The alerts of ${cluster} must have different names, got ${alert.name} twice. Choose another name.`,
      );
    }
    this.additions.push({ cluster, alerts: [alert] });
  }

  public addPanel(watchable: IWatchable, options: PanelOptions): void {
    const { cluster } = this.metricsOf(watchable);
    this.additions.push({ cluster, panels: [panelOf(this.owner, cluster, options)] });
  }

  /** Writes the clusters beside the synthesised stack, for the command `export-monitoring`. */
  public export(wording: AlertWording, scraper: Scraper): void {
    listBesideStack(this.owner, MONITORING_FILE, () =>
      this.views().map((view) => exportedCluster(view, wording, scraper)),
    );
  }

  /** Describes the clusters in the order of the calls. Call it at synth. */
  public views(): readonly ClusterView[] {
    return clusterViews(
      this.groups.map(({ metrics }) => metrics()),
      this.additions,
    ).map((view) => ({ ...view, ...omitUndefined({ stack: this.stacks.get(view.cluster) }) }));
  }

  /** @throws ValidationError for what is not watched */
  private metricsOf(watchable: IWatchable): GroupMetrics {
    const [group] = this.watched.get(watchable) ?? [];
    if (group !== undefined) return group.metrics();
    throw new ValidationError(
      this.owner,
      `Thresholds, alerts and panels need a watched cluster or HAProxy pair, got ${titleOf(watchable)}. Call watch with it first.`,
    );
  }
}

function titleOf(watchable: unknown): string {
  return Construct.isConstruct(watchable) ? watchable.node.path : kindOf(watchable);
}
