import { createHash } from 'node:crypto';
import { HostAlias } from '../../core/model/hosts/host';
import { interNodePortOf } from '../ports';
import { ReplicationSettings } from '../settings';
import { INNER_USER } from '../user';
import { commonLines, INNER_PLACEHOLDER } from './common-lines';

/** Sentinels whose votes split try again after twice this time. */
const FAILOVER_TIMEOUT_MILLISECONDS = 3000;

/**
 * Renders a `sentinel.conf`, in which the first host is the primary. At each start, the entry point takes
 * only the primary and the epochs from the file that the sentinel has rewritten. So settings arrive, and
 * removed hosts are forgotten.
 * @param name name under which clients ask for the primary
 */
export function renderSentinelConf(
  name: string,
  settings: ReplicationSettings,
  hosts: readonly HostAlias[],
  host: HostAlias,
): string {
  const { tls, downAfterMilliseconds } = settings;
  const [server, sentinel] = [interNodePortOf('server', tls), interNodePortOf('sentinel', tls)];
  const majority = Math.floor(hosts.length / 2) + 1;
  const others = hosts.filter((other) => other.name !== host.name);
  const lines = [
    `myid ${idOf(host)}`,
    `announce-ip ${host.address}`,
    `sentinel-user ${INNER_USER}`,
    `sentinel-pass ${INNER_PLACEHOLDER}`,
    ...hosts.slice(0, 1).map(({ address }) => `monitor ${name} ${address} ${server} ${majority}`),
    `auth-user ${name} ${INNER_USER}`,
    `auth-pass ${name} ${INNER_PLACEHOLDER}`,
    `down-after-milliseconds ${name} ${downAfterMilliseconds}`,
    `failover-timeout ${name} ${failoverTimeoutOf(settings)}`,
    ...hosts.map(({ address }) => `known-replica ${name} ${address} ${server}`),
    ...others.map((other) => `known-sentinel ${name} ${other.address} ${sentinel} ${idOf(other)}`),
  ].map((line) => `sentinel ${line}`);
  return `${[...commonLines('sentinel', settings), ...lines].join('\n')}\n`;
}

/** Returns the sentinels' `failover-timeout` in milliseconds. */
export function failoverTimeoutOf({ downAfterMilliseconds }: ReplicationSettings): number {
  return Math.max(FAILOVER_TIMEOUT_MILLISECONDS, downAfterMilliseconds);
}

/** Derives 40 hexadecimal digits. A sentinel with a new disk thus stays the same voter. */
function idOf({ name }: HostAlias): string {
  return createHash('sha256').update(name).digest('hex').slice(0, 40);
}
