import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { DockerInstallation } from '../alicloud/docker-installation';
import { EcsPlatform } from '../alicloud/ecs-platform';
import { MachineOptions } from '../alicloud/machine';
import { MachineImage } from '../alicloud/machine-image';
import { Network } from '../alicloud/network';
import { PrivateDns } from '../alicloud/private-dns';
import { defined } from '../core/model/options';
import { Secret } from '../core/secret';
import { environmentImages } from './images';
import { EnvironmentSettings } from './settings-schema';

/** Holds the metrics of 30 days. */
const METRICS_GIB = 40;

/** Tells the machines of one site from those of the others. */
export interface SiteMachinesProps {
  /** Prefix of the network's names in the cloud. */
  readonly name: string;
  /** Comes before the names of its variables, e.g. `near_`. @default none */
  readonly idPrefix?: string;
  /** Settings of the brokers' machines, by a kind of software or by the name of a group. */
  readonly brokers: Readonly<Record<string, EnvironmentSettings>>;
}

/** The network and the machines that all clusters of a site share. */
export class SiteMachines {
  public readonly network: Network;
  public readonly platform: EcsPlatform;
  private dns: PrivateDns | undefined;

  public constructor(
    private readonly scope: Construct,
    private readonly settings: EnvironmentSettings,
    private readonly props: SiteMachinesProps,
  ) {
    this.network = new Network(scope, 'network', {
      name: props.name,
      cidr: settings.cidr,
      zones: settings.zones,
      natGateway: settings.natGateway,
      deletionProtection: settings.deletionProtection,
      tags: settings.tags,
    });
    this.platform = this.createPlatform();
  }

  /** Returns the zone of private DNS, if the settings name one. */
  public names(): PrivateDns | undefined {
    const { dnsZone: zoneName, tags } = this.settings;
    if (zoneName === undefined) return undefined;
    return (this.dns ??= new PrivateDns(this.scope, 'names', { zoneName, networks: [this.network], tags }));
  }

  private createPlatform(): EcsPlatform {
    const { scope, settings } = this;
    const { docker } = settings;
    const key = settings.kmsKey === undefined ? {} : { kmsKeyId: settings.kmsKey };
    const systemDisk = { sizeGiB: settings.systemDiskGiB, ...key };
    const { snapshots } = settings.backup ?? {};
    const brokers = Object.entries(this.props.brokers).map(([name, own]): [string, MachineOptions] => [
      name,
      {
        instanceType: own.instanceType,
        systemDisk,
        dataDisk: { sizeGiB: own.dataDiskGiB, ...key },
        ...(snapshots && { snapshots: defined(snapshots) }),
        zoneSpread: own.zoneSpread,
        deploymentSet: own.deploymentSet,
      },
    ]);
    return new EcsPlatform(scope, 'ecs', {
      network: this.network,
      ...environmentImages(settings),
      machineImage: MachineImage.of(
        settings.image,
        settings.os,
        settings.cloudInit === undefined ? {} : { cloudInit: settings.cloudInit },
      ),
      httpTokens: settings.httpTokens,
      rollOut: settings.rollOut,
      renewSystemDisks: settings.renewSystemDisks,
      machines: {
        ...Object.fromEntries(brokers),
        monitoring: {
          instanceType: settings.monitoring?.instanceType ?? settings.instanceType,
          systemDisk,
          dataDisk: { sizeGiB: settings.monitoring?.dataDiskGiB ?? METRICS_GIB, ...key },
          // It has one machine.
          deploymentSet: false,
        },
        // A floating address lives in one zone.
        proxy: {
          instanceType: settings.proxyInstanceType ?? settings.instanceType,
          systemDisk,
          zoneSpread: 1,
          deploymentSet: settings.deploymentSet,
        },
      },
      docker: installation(docker),
      engine: { insecureRegistries: settings.insecureRegistries },
      deletionProtection: settings.deletionProtection,
      deleteDisks: settings.deleteDisks,
      tags: settings.tags,
      ...defined({
        keyPair: settings.keyPair,
        ramRole: settings.ramRole,
        mayStop: settings.mayStop,
        systemUpdates: settings.systemUpdates,
      }),
      ...(settings.registryUser === undefined
        ? {}
        : {
            registryLogin: {
              server: settings.registry?.split('/')[0] ?? '',
              username: settings.registryUser,
              password: Secret.fromVariable(
                TerraformStack.of(scope),
                `${this.props.idPrefix ?? ''}registry_password`,
                `Password of ${settings.registryUser}`,
              ),
            },
          }),
    });
  }
}

function installation(docker: EnvironmentSettings['docker']): DockerInstallation {
  switch (docker) {
    case 'mirror':
      return DockerInstallation.fromMirror();
    case 'distribution':
      return DockerInstallation.fromDistribution();
    case 'image':
      return DockerInstallation.inImage();
    default:
      return DockerInstallation.fromMirror(docker);
  }
}
