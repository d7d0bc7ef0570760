import { Series } from '../model/product/metrics';

/** Allows for one scrape whose samples are not all stored yet. */
const TOLERANCE_SECONDS = 15;

/**
 * Leaves out the series of `selector` that their target no longer reports. Use it for series that only the
 * holder of a role has. If the role moves while the scraper restarts, no staleness marker is written, and
 * queries would see the previous holder for five more minutes.
 */
export function selectCurrent(series: Series, selector: string): string {
  const scraped = `max by (host, service) (timestamp(${series('up')})) - ${TOLERANCE_SECONDS}`;
  return `(${selector} unless timestamp(${selector}) < on (host, service) group_left () (${scraped}))`;
}
