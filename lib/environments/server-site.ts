import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { SshPlatform } from '../ssh/ssh-platform';
import { environmentImages } from './images';
import { kindOf } from './settings';
import { EnvironmentSettings } from './settings-schema';
import { FrontEnd, Site, SiteListeners, SiteNames } from './site';

/**
 * The first of three ports that the pair of a product has for itself: statistics, health and metrics.
 * Two clusters of one product share no machine, so their pairs do not either.
 */
const PAIR_PORTS = { rabbitmq: 1080, rocketmq: 1180, kafka: 1280, valkey: 1380, zookeeper: 1480 } as const;
const PAIR_HOSTS = 2;

/** The place of one cluster on servers that the user has. */
export class ServerSite extends Site {
  /** Creates the platform of an environment, if that names `machines`. */
  public static of(stack: TerraformStack, settings: EnvironmentSettings): Site | undefined {
    const {
      machines,
      mirrors,
      sshConfig,
      dataDirectory,
      removalPolicy,
      systemUpdates,
      openPorts,
      sidecarPorts,
    } = settings;
    if (machines === undefined) return undefined;
    // No cluster can have this id.
    const platform = new SshPlatform(stack, 'Servers', {
      machines: machines.map((each) =>
        typeof each === 'string' ? each : { ...defined(each), login: each.login },
      ),
      ...environmentImages(settings),
      ...defined({ sshConfig, dataDirectory, removalPolicy, systemUpdates, openPorts, sidecarPorts }),
      ...defined({
        name: settings.deploymentName,
        mirrors: typeof mirrors === 'object' ? defined(mirrors) : mirrors,
      }),
    });
    const { id: name } = stack.node;
    return new ServerSite(stack, platform, settings, {
      name,
      brokersName: `${name}-${kindOf(settings.architecture)}`,
    });
  }

  public override another(scope: Construct, settings: EnvironmentSettings, names: SiteNames): Site {
    return new ServerSite(scope, this.platform, settings, names);
  }

  public override createFrontEnd(listeners: SiteListeners): FrontEnd {
    const { architecture, floatingAddress, machines = [] } = this.settings;
    const port = PAIR_PORTS[kindOf(architecture)];
    const addresses = this.props.addresses?.slice(0, PAIR_HOSTS);
    return this.createPair(listeners, {
      hosts: Math.min(PAIR_HOSTS, (addresses ?? machines).length),
      statistics: { port },
      healthPort: port + 1,
      metricsPort: port + 2,
      ...defined({ floatingAddress, addresses }),
    });
  }
}
