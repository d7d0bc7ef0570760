import { ITerraformDependable } from 'cdktf';
import { Peer } from '../connections/peer';
import { GroupMetrics } from '../model/metrics';
import { IPlatform } from '../platform';

/** A group whose hosts offer metrics. */
export interface WatchedGroup {
  readonly platform: IPlatform;
  readonly ready: ITerraformDependable;
  /** Is asked at synth, when all declarations are known. */
  readonly metrics: () => GroupMetrics;
}

/** Something that monitoring can watch: a cluster or a pair. */
export interface IWatchable {
  /** Makes the hosts offer metrics, and opens their ports to `scraper` alone. `watch` calls it. */
  exposeMetrics(scraper: Peer): readonly WatchedGroup[];
}
