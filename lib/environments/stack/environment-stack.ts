import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { AlibabaCloudProvider } from '../../alicloud/alibaba-cloud-provider';
import { EcsPlatform } from '../../alicloud/ecs-platform';
import { Network } from '../../alicloud/network/network';
import { ValidationError } from '../../core/model/errors';
import { ServerGroup } from '../../core/server-group';
import { SshPlatform } from '../../ssh/ssh-platform';
import { addLinkedSites } from '../products/rabbitmq/links/linked-sites';
import { EnvironmentSettings } from '../schema/settings-schema';
import { joinWithOr } from '../schema/values';
import { Environment } from '../settings/environments';
import { SitesSettings } from '../settings/site-settings';
import { addBackup } from './backup-site';
import { addClusters } from './clusters';
import { DEFAULT_CONSTRUCTS } from './constructs';
import { ecsPlatformProps, existingNetworkProps, NetworkNames, networkProps } from './ecs-props';
import { EcsSite } from './ecs-site';
import { addMonitoring } from './monitoring-site';
import { keepState, providerProps } from './provider';
import { ServerSite, sshPlatformProps } from './server-site';

/** Deploys the clusters that an environment describes, on Alibaba Cloud ECS or on its `machines`. */
export class EnvironmentStack extends TerraformStack {
  public constructor(scope: Construct, id: string, settings: EnvironmentSettings | SitesSettings) {
    super(scope, id);
    if ('sites' in settings) {
      addLinkedSites(this, settings, onEcs);
      return;
    }
    const isInCloud = settings.machines === undefined;
    if (isInCloud) new AlibabaCloudProvider(this, 'alicloud', providerProps(settings));
    keepState(this, settings);
    const site = isInCloud ? onEcs(this, settings, { name: id }) : onServers(this, settings);
    addClusters(this, site);
    addBackup(this, site);
    addMonitoring(this, site);
  }
}

/** Gives access to the clusters of an environment. */
export interface IEnvironmentClusters {
  /**
   * Returns the construct of a cluster, so that a program can add what YAML does not have, such as links.
   * @param name its key under `clusters` or `sites`
   * @param type its class, e.g. `RabbitMqCluster`
   * @throws ValidationError if the environment has no such cluster
   */
  readonly findCluster: <Cluster extends ServerGroup>(
    name: string,
    type: abstract new (...args: never[]) => Cluster,
  ) => Cluster;
}

/**
 * Adds the stack of an environment under its name, and returns it with access to its clusters.
 *
 * On Alibaba Cloud, `slot` chooses the host numbers in each vSwitch. The load balancer has `20 × slot - 10`,
 * and the brokers have the next nine, unless the cluster sets `addresses`. The virtual IP has `20 × slot`,
 * and the HAProxy pair the next two. Dedicated controllers may use that second block instead.
 *
 * With `tls.serverName`, the outputs with endpoints keep their addresses, and the output
 * `CLUSTER_tls_server_name` has the name to verify.
 * @param Stack builds the stack in the place of `EnvironmentStack`
 * @throws ValidationError with the environment's file, for settings that a construct rejects
 */
export function addEnvironment(
  scope: Construct,
  environment: Environment,
  Stack: new (
    scope: Construct,
    id: string,
    settings: EnvironmentSettings | SitesSettings,
  ) => TerraformStack = EnvironmentStack,
): TerraformStack & IEnvironmentClusters {
  const { name, source } = environment;
  try {
    const stack = new Stack(scope, name, 'sites' in environment ? environment.sites : environment.settings);
    return Object.assign(stack, { findCluster: createClusterFinder(stack, source) });
  } catch (error) {
    throw error instanceof ValidationError ? new ValidationError(source, error.message) : error;
  }
}

function createClusterFinder(stack: TerraformStack, source: string): IEnvironmentClusters['findCluster'] {
  return (name, type) => {
    const found = stack.node.tryFindChild(name);
    if (found instanceof type) return found;
    const clusters = stack.node.children
      .filter((each) => each instanceof ServerGroup)
      .map((each) => `${each.node.id} (${each.constructor.name})`);
    throw new ValidationError(source, `has no ${type.name} named ${name}: use ${joinWithOr(clusters)}`);
  };
}

function onEcs(scope: Construct, settings: EnvironmentSettings, names: NetworkNames): EcsSite {
  const network =
    settings.vswitches === undefined
      ? new Network(scope, 'network', networkProps(settings, names))
      : Network.fromVswitches(scope, 'network', existingNetworkProps(settings));
  const platform = new EcsPlatform(scope, 'ecs', { network, ...ecsPlatformProps(scope, settings, names) });
  return EcsSite.of(scope, settings, names, { network, platform, constructs: DEFAULT_CONSTRUCTS });
}

function onServers(stack: TerraformStack, settings: EnvironmentSettings): ServerSite {
  // The id is capitalised so that it cannot clash with a cluster, whose name is in lower case.
  const platform = new SshPlatform(stack, 'Servers', sshPlatformProps(settings));
  return ServerSite.of(stack, settings, { platform, constructs: DEFAULT_CONSTRUCTS });
}
