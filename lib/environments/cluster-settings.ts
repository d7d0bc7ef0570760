import { defined } from '../core/model/options';
import { PRODUCTS } from '../products/adapters';
import { ClusterSettings } from './cluster-schema';
import { EnvironmentSettings } from './settings-schema';

/** One entry of `clusters`. */
export interface NamedCluster {
  readonly name: string;
  readonly slot: number;
  readonly own: ClusterSettings;
  /** The environment as it would be with this cluster alone. */
  readonly settings: EnvironmentSettings;
}

/** Lists the clusters of an environment in the order of the file. */
export function clustersOf({ clusters = {}, ...environment }: EnvironmentSettings): readonly NamedCluster[] {
  return Object.entries(clusters).map(([name, own]) => {
    const { product, slot, hosts, instanceType, dataDiskGiB, frontEnd, clients, logFormat } = own;
    const version = 'version' in own ? own.version : undefined;
    const settings: EnvironmentSettings = {
      ...environment,
      architecture: PRODUCTS[product].architecture,
      ...defined({ hosts, instanceType, dataDiskGiB, frontEnd, clients, logFormat, version }),
      ...defined({ floatingAddress: own.floatingAddress, ramRole: own.ramRole }),
    };
    return { name, slot, own, settings };
  });
}

/**
 * Lists the problems of a cluster, including conflicts with the others. Each problem begins with its path in
 * the cluster.
 */
export function clusterProblems(cluster: NamedCluster, all: readonly NamedCluster[]): readonly string[] {
  const { slot, own, settings } = cluster;
  const [first = cluster] = all.filter((other) => other.slot === slot);
  const taken =
    first === cluster
      ? []
      : [`slot: must be unique, got ${slot}, which ${first.name} already uses: choose a free slot`];
  const isKeyMissing = own.tls !== undefined && own.tls.key === undefined && settings.secrets === 'generated';
  const fetched = settings.machines === undefined ? ', or set secrets to kms or oos' : '';
  const key = isKeyMissing ? [`tls.key: is missing: name its PEM file${fetched}`] : [];
  return [...taken, ...key, ...(PRODUCTS[own.product].referenceProblems?.(own) ?? [])];
}
