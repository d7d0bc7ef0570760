import * as v from 'valibot';
import { byName, COMMON, MISSING, userName, USERS, version } from '../../environments/cluster-values';
import { section } from '../../environments/values';

/** Describes an entry of `clusters` with ZooKeeper. */
export const ZOOKEEPER_CLUSTER = section(
  {
    product: v.literal('zookeeper'),
    ...COMMON,
    version,
    users: byName(USERS, {}, userName),
  },
  MISSING,
);

export type ZooKeeperClusterSettings = v.InferOutput<typeof ZOOKEEPER_CLUSTER>;
