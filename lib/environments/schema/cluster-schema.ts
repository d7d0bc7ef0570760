import * as v from 'valibot';
import { CLUSTER_SCHEMAS } from '../products/schemas';
import { MAX_SLOTS } from './cluster-values';
import { joinWithOr } from './values';

/** Construct ids that the stack already uses. */
const SHARED_IDS = ['alicloud', 'backend', 'ecs', 'names', 'network'];

const clusterName = v.pipe(
  v.string(),
  v.regex(/^[a-z](-?[a-z0-9])*$/, 'must be named with lower-case letters, digits and hyphens'),
  v.check(
    (name) => !SHARED_IDS.includes(name) && !/-(front|proxy)$/.test(name),
    `must not end in -front or -proxy, nor be one of ${SHARED_IDS.join(', ')}`,
  ),
);

const PRODUCTS = joinWithOr(CLUSTER_SCHEMAS.map(({ entries }) => entries.product.literal));
const CLUSTER = v.variant('product', CLUSTER_SCHEMAS, `must name the product ${PRODUCTS}`);

/** The checked settings of one entry of `clusters`. Unset options have the product's default. */
export type ClusterSettings = v.InferOutput<typeof CLUSTER>;

/** Lists the keys that an entry of any product may have. */
export const CLUSTER_SETTING_NAMES = CLUSTER_SCHEMAS.flatMap(({ entries }) => Object.keys(entries));

/** Describes the setting `clusters`. */
export const CLUSTERS: v.GenericSchema<unknown, Record<string, ClusterSettings>> = v.pipe(
  v.record(clusterName, CLUSTER, 'must be a map of clusters by name'),
  v.minEntries(1, 'must name at least one cluster'),
  v.maxEntries(MAX_SLOTS, `must name at most ${MAX_SLOTS} clusters, got more: start another environment`),
);
