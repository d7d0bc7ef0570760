import { HostAlias } from '../../core/model/hosts/host';
import { minReplicasOf, ReplicationSettings } from '../settings';
import { INNER_USER } from '../user';
import { commonLines, INNER_PLACEHOLDER } from './common-lines';
import { dataMiBOf, renderClientLimits, renderReplicaLimit } from './limits';

/**
 * Renders a server's `valkey.conf`. It names no other host, so adding one restarts no server. The entry point
 * adds the role.
 *
 * No setting keeps a primary that wakes up during its failover from satisfying `WAIT 1`. A sentinel promotes
 * one replica, and moves the others only once its next `INFO`, up to a second later, shows the promotion.
 * Until then they acknowledge the previous primary's writes, since replication has no epoch. So
 * `valkey-watchdog.sh` kills that primary. These do not help:
 * - `parallel-syncs` applies only after that second.
 * - `min-replicas-to-write 2` stops all writes while one of three hosts is down.
 * - With a short `repl-timeout`, a replica reconnects to the same primary.
 * - A sentinel does not wait for its scripts, so one that pauses the replicas only makes the loss rarer.
 */
export function renderValkeyConf(settings: ReplicationSettings, host: HostAlias): string {
  const { directives } = settings;
  const defaults = {
    // A primary that restarts has all that it acknowledged, even after a loss of power.
    appendfsync: 'always',
    // After a restart of all hosts, the timestamps tell which disk is the newest.
    'aof-timestamp-enabled': 'yes',
    save: '""',
    maxmemory: `${dataMiBOf(settings)}mb`,
    'maxmemory-policy': 'noeviction',
    'min-replicas-to-write': String(minReplicasOf(settings)),
    // Replicas report once a second.
    'min-replicas-max-lag': '2',
    // A new primary takes no write until a replica has its data.
    'repl-diskless-sync-delay': '0',
  };
  const lines = [
    ...commonLines('server', settings),
    `replica-announce-ip ${host.address}`,
    // Redis knows only these names.
    `masteruser ${INNER_USER}`,
    `masterauth ${INNER_PLACEHOLDER}`,
    'appendonly yes',
    ...Object.entries(defaults)
      .filter(([name]) => !directives.some((given) => given.name === name))
      .map((pair) => pair.join(' ')),
    ...renderClientLimits(settings),
    ...renderReplicaLimit(settings),
    ...directives.map(({ name, value }) => `${name} ${value}`),
  ];
  return `${lines.join('\n')}\n`;
}
