import type { Product } from '../contract/rows';
import type { RecoveryRow } from './row';

/** Loads a row only when asked, so that a synthesis does not load the clients of all products. */
export const RECOVERY_ROWS: Readonly<Record<Product, () => Promise<{ readonly ROW: RecoveryRow }>>> = {
  valkey: () => import('./valkey.js'),
  zookeeper: () => import('./zookeeper.js'),
  rabbitmq: () => import('./rabbitmq.js'),
  kafka: () => import('./kafka.js'),
  rocketmq: () => import('./rocketmq.js'),
};
