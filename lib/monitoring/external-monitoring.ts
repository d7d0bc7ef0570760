import { Construct } from 'constructs';
import { Peer } from '../core/connections/peer';
import { ValidationError } from '../core/model/errors';
import { kindOf } from '../core/model/option-kinds';
import { assertOptions } from '../core/model/options';
import { IWatchable } from '../core/watching/watchable';
import { OPTIONS } from './options.generated';
import { WatchList } from './watch-list';
import { wordingOf, WordingOptions } from './wording';

/** Settings of an `ExternalMonitoring`. */
export interface ExternalMonitoringProps extends WordingOptions {
  /** Where your Prometheus asks from, e.g. `Peer.ipv4('10.0.9.5')`. Only it may reach the metrics. */
  readonly scraper: Peer;
}

/**
 * Offers the metrics of clusters to a Prometheus that you run yourself. It has no host.
 * `cdktf-brokers export-monitoring` writes the scrape targets, rules and dashboards.
 *
 * @example
 * new ExternalMonitoring(stack, 'prometheus', { scraper: Peer.ipv4('10.0.9.5') }).watch(orders, front);
 */
export class ExternalMonitoring extends Construct {
  readonly #watched: WatchList;

  /** @throws ValidationError for bad input; each rule is named in the error */
  public constructor(scope: Construct, id: string, props: ExternalMonitoringProps) {
    super(scope, id);
    assertOptions(this, props, OPTIONS.ExternalMonitoringProps);
    if (!(props.scraper instanceof Peer)) {
      throw new ValidationError(
        this,
        `scraper must be a Peer, got ${kindOf(props.scraper)}: write e.g. Peer.ipv4('10.0.9.5')`,
      );
    }
    this.#watched = new WatchList(this, props.scraper);
    this.#watched.export(wordingOf(this, props), 'external');
  }

  /**
   * Makes clusters and pairs offer their metrics. The next deploy rolls over their hosts once.
   * @throws ValidationError for anything else, and for two of one name
   */
  public watch(...groups: readonly IWatchable[]): void {
    for (const group of groups) this.#watched.add(group);
  }
}
