import { SMALL_COMMENT, Starter } from '../core/model/product/starter';

const USER = [
  "// Redisson's locks and Celery need channels, and Spring clears a cache with KEYS.",
  "cluster.addUser('app', { channels: ['*'], commands: ['+@all', '-@dangerous', '+info', '+role', '+keys'] });",
];

/** The cluster in the files that `init valkey` writes. */
export const VALKEY_STARTER: Starter = {
  lines: [
    "const cluster = new brokers.ValkeyReplication(stack, 'valkey', { platform, downAfterMilliseconds: 5000 });",
    ...USER,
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
  onDocker: {
    lines: [
      SMALL_COMMENT,
      'const memoryMiB = 256;',
      "const cluster = new brokers.ValkeyReplication(stack, 'valkey', { platform, memoryMiB, downAfterMilliseconds: 5000 });",
      ...USER,
    ],
    hostMemoryMiB: [288, 288, 288],
  },
};
