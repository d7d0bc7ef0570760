import { App, TerraformStack } from 'cdktf';
import { DockerPlatform, IWatchable, Monitoring, MonitoringProps } from '../../../lib';
import { addOutputs, Place } from './stack';

/** Settings of a stack whose clusters may be monitored. */
export interface MonitoredPlace extends Place {
  /** Whether the stack has its `Monitoring`. @default true */
  readonly isWatched?: boolean;
}

/** The stack `local` on the package's own images. */
export interface MonitoredStack {
  readonly stack: TerraformStack;
  readonly platform: DockerPlatform;
  /**
   * Adds the `Monitoring` that the `Watched` helper queries, unless the settings turn it off. Call it last.
   */
  readonly watch: (groups: readonly IWatchable[], props?: Partial<MonitoringProps>) => Monitoring | undefined;
}

export function monitoredStack(
  app: App,
  { prefix, subnet, isWatched = true }: MonitoredPlace,
): MonitoredStack {
  const stack = new TerraformStack(app, 'local');
  const platform = new DockerPlatform(stack, 'docker', {
    subnet,
    networkName: `${prefix}-network`,
    removalPolicy: 'delete',
  });
  const watch: MonitoredStack['watch'] = (groups, props = {}) => {
    if (!isWatched) return undefined;
    const monitoring = new Monitoring(stack, 'monitoring', {
      platform,
      name: `${prefix}-monitoring`,
      ...props,
    });
    monitoring.watch(...groups);
    addOutputs(stack, {
      dashboard_url: monitoring.dashboardUrl,
      monitoring_password: monitoring.administratorPassword.value,
    });
    return monitoring;
  };
  return { stack, platform, watch };
}
