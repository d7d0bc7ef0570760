import { Starter } from '../core/model/product/starter';

/** The cluster in the files that `init valkey` writes. */
export const VALKEY_STARTER: Starter = {
  lines: [
    "const cluster = new brokers.ValkeyReplication(stack, 'valkey', { platform, downAfterMilliseconds: 5000 });",
    "// Redisson's locks and Celery need channels, and Spring clears a cache with KEYS.",
    "cluster.addUser('app', { channels: ['*'], commands: ['+@all', '-@dangerous', '+info', '+role', '+keys'] });",
  ],
  yaml: [
    '# A failover begins when the primary is unresponsive for this long.',
    'downAfterMilliseconds: 5000',
    'users:',
    "  # Redisson's locks and Celery need channels, and Spring clears a cache with KEYS.",
    "  app: { channels: ['*'], commands: ['+@all', '-@dangerous', '+info', '+role', '+keys'] }",
    '# memoryMiB: 4096',
  ],
  needsPair: true,
  hostMemoryMiB: [1056, 1056, 1056],
};
