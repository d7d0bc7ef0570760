import { mergedOverrides } from '../../alicloud/overrides/apply-overrides';
import { omitUndefined } from '../../core/model/options/options';
import { ClusterSettings } from '../schema/cluster-schema';
import { EnvironmentSettings } from '../schema/settings-schema';

/** One entry of `clusters`. */
export interface NamedCluster {
  readonly name: string;
  readonly own: ClusterSettings;
  /** The settings of the environment, with those that the entry overrides. */
  readonly settings: EnvironmentSettings;
}

/** Lists the clusters of an environment in the order of the file. */
export function clustersOf(environment: EnvironmentSettings): readonly NamedCluster[] {
  return Object.entries(environment.clusters).map(([name, own]) => {
    const { instanceType, dataDiskGiB, diskPerformanceLevel, ramRole, securityGroups, billing } = own;
    const settings: EnvironmentSettings = {
      ...environment,
      ...omitUndefined({ instanceType, dataDiskGiB, diskPerformanceLevel, ramRole, securityGroups, billing }),
      ...omitUndefined({ clients: own.clients, logFormat: own.logFormat }),
      ...(own.overrides && { overrides: mergedOverrides(environment.overrides, own.overrides) }),
    };
    return { name, own, settings };
  });
}
