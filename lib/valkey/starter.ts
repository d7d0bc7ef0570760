import { SMALL_COMMENT, Starter } from '../core/model/product/starter';

const USER = "cluster.addUser('app');";

/** The cluster in the files that `init valkey` writes. */
export const VALKEY_STARTER: Starter = {
  lines: ["const cluster = new brokers.ValkeyReplication(stack, 'valkey', { platform });", USER],
  yaml: ['users:', '  app: {}', '# memoryMiB: 4096'],
  needsPair: true,
  hostMemoryMiB: [1056, 1056, 1056],
  onDocker: {
    lines: [
      SMALL_COMMENT,
      'const memoryMiB = 256;',
      "const cluster = new brokers.ValkeyReplication(stack, 'valkey', { platform, memoryMiB });",
      USER,
    ],
    hostMemoryMiB: [288, 288, 288],
  },
};
