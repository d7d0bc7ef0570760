import { Starter } from '../core/model/starter';

/** The cluster in the program that `init valkey` writes. */
export const VALKEY_STARTER: Starter = {
  lines: [
    "const cluster = new brokers.ValkeyReplication(stack, 'valkey', { platform });",
    "cluster.addUser('app');",
  ],
  needsPair: true,
  hostMemoryMiB: [1056, 1056, 1056],
};
