import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { HostAlias } from '../../core/model/host';
import { VALKEY_PORTS } from '../ports';
import { ReplicationSettings } from '../settings';
import { INNER_USER } from '../user';
import { commonLines, INNER_PLACEHOLDER } from './common-lines';

/**
 * Renders a server's `valkey.conf`. It names no other host, so a host more restarts no server.
 * The entry point adds the role.
 * @throws ValidationError when the loss of one host would stop all writes
 */
export function renderValkeyConf(
  subject: ErrorSubject,
  settings: ReplicationSettings,
  host: HostAlias,
): string {
  const { directives, memoryMiB, tls } = settings;
  assertSpareReplica(subject, settings);
  const defaults = {
    // A primary that restarts has all that it acknowledged, even after a loss of power.
    appendfsync: 'always',
    save: '""',
    maxmemory: `${Math.floor(memoryMiB / 2)}mb`,
    'maxmemory-policy': 'noeviction',
    'min-replicas-to-write': '1',
    // Replicas report once a second.
    'min-replicas-max-lag': '2',
    // A new primary takes no write until a replica has its data.
    'repl-diskless-sync-delay': '0',
  };
  const lines = [
    ...commonLines(VALKEY_PORTS.server, tls !== undefined),
    `replica-announce-ip ${host.address}`,
    // Redis knows only these names.
    `masteruser ${INNER_USER}`,
    `masterauth ${INNER_PLACEHOLDER}`,
    'appendonly yes',
    ...Object.entries(defaults)
      .filter(([name]) => !directives.some((given) => given.name === name))
      .map((pair) => pair.join(' ')),
    ...directives.map(({ name, value }) => `${name} ${value}`),
  ];
  return `${lines.join('\n')}\n`;
}

function assertSpareReplica(subject: ErrorSubject, { directives, hosts }: ReplicationSettings): void {
  const needed = Number(directives.find(({ name }) => name === 'min-replicas-to-write')?.value ?? 1);
  if (!(needed > hosts - 2)) return;
  throw new ValidationError(
    subject,
    `min-replicas-to-write must leave one of ${hosts - 1} replicas to spare, or any restart stops all writes, got ${needed}: lower it, or add hosts`,
  );
}
