import { Construct } from 'constructs';
import { Peer } from '../core/connections/peer';
import { ValidationError } from '../core/model/errors';
import { has, kindOf } from '../core/model/option-kinds';
import { listBesideStack } from '../core/terraform/beside-stack';
import { IWatchable, WatchedGroup } from '../core/watching/watchable';
import { ClusterView, clusterViews } from './config/cluster-view';
import { AlertWording } from './config/rule-groups';
import { exportedCluster, MONITORING_FILE, Scraper } from './export/exported-cluster';

/** Lists the clusters and pairs that one scraper watches. */
export class WatchList {
  private readonly watched = new Map<IWatchable, readonly WatchedGroup[]>();

  public constructor(
    private readonly owner: Construct,
    private readonly scraper: Peer,
  ) {}

  /** The groups of hosts, each with the construct that it belongs to. */
  public get groups(): readonly (WatchedGroup & { readonly title: string })[] {
    return [...this.watched].flatMap(([watchable, groups]) =>
      groups.map((group) => ({ ...group, title: titleOf(watchable) })),
    );
  }

  /**
   * Makes `watchable` offer its metrics to the scraper. Does nothing the second time.
   * @returns the groups that are new
   * @throws ValidationError for anything but a cluster or a pair, and for a name that another one has
   */
  public add(watchable: IWatchable): readonly WatchedGroup[] {
    if (this.watched.has(watchable)) return [];
    if (!has(watchable, 'exposeMetrics')) {
      throw new ValidationError(
        this.owner,
        `watch takes clusters and pairs whose hosts this library runs, got ${titleOf(watchable)}: leave it out`,
      );
    }
    const groups = watchable.exposeMetrics(this.scraper);
    const names = groups.map(({ metrics }) => metrics().cluster);
    const twin = this.groups.find(({ metrics }) => names.includes(metrics().cluster));
    if (twin !== undefined) {
      throw new ValidationError(
        this.owner,
        `watched clusters must differ in name, got ${twin.metrics().cluster} for ${twin.title} and ${titleOf(watchable)}: give one another name`,
      );
    }
    this.watched.set(watchable, groups);
    return groups;
  }

  /** Leaves the clusters beside the synthesised stack, for the command `export-monitoring`. */
  public export(wording: AlertWording, scraper: Scraper): void {
    listBesideStack(this.owner, MONITORING_FILE, () =>
      this.views().map((view) => exportedCluster(view, wording, scraper)),
    );
  }

  /** Describes the clusters in the order of the calls. Ask it at synth. */
  public views(): readonly ClusterView[] {
    return clusterViews(this.groups.map(({ metrics }) => metrics()));
  }
}

function titleOf(watchable: unknown): string {
  return Construct.isConstruct(watchable) ? watchable.node.path : kindOf(watchable);
}
