import { SMALL_COMMENT, Starter } from '../core/model/product/starter';

const USER = "cluster.addUser('app');";

/** The cluster in the files that `init zookeeper` writes. */
export const ZOOKEEPER_STARTER: Starter = {
  lines: ["const cluster = new brokers.ZooKeeperEnsemble(stack, 'zookeeper', { platform });", USER],
  yaml: ['users:', '  app: {}'],
  hostMemoryMiB: [2048, 2048, 2048],
  onDocker: {
    lines: [
      SMALL_COMMENT,
      "// The heap keeps the last 500 writes, so each is limited to 128 KiB instead of ZooKeeper's 1 MB.",
      "const size = { memoryMiB: 512, settings: { 'jute.maxbuffer': 131_072 } };",
      "const cluster = new brokers.ZooKeeperEnsemble(stack, 'zookeeper', { platform, ...size });",
      USER,
    ],
    hostMemoryMiB: [512, 512, 512],
  },
};
