import { Aspects } from 'cdktf';
import { Construct } from 'constructs';
import { ValidationError } from '../../core/model/errors';
import { assertKnown } from '../../core/model/options/option-tokens';
import { assertOptions } from '../../core/model/options/options';
import { isToken } from '../../core/model/options/unresolved';
import { assertSecret } from '../../core/model/secrets/secret';
import { IPlatform } from '../../core/platform';
import { RoleAccess } from '../../core/savable';
import { stackNameOf } from '../../core/terraform/names/addresses';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { ENGINE_SETTINGS } from '../../machine/boot/engine-settings';
import { AgentProgram } from '../../rollout/delivery/agent-program';
import { MachineRoles } from '../access/machine-roles';
import { AccountCheck } from '../account/account-check';
import { EcsSettings } from '../ecs-platform-props';
import { ContainerImages } from '../images/container-images';
import { isSameNetwork } from '../network/network';
import { IVswitch } from '../network/network-interfaces';
import { NetworkPeering } from '../network/network-peering';
import { warnOfUnfixedBlocks, ZoneAddresses } from '../network/zone-addresses';
import { mergedOverrides } from '../overrides/apply-overrides';
import { regionOfZone } from '../provider/region';
import { assertTags, MAX_MACHINE_TAGS } from '../tags';
import { InstanceSpec } from './instance-spec';
import { assertReadsUserData, diskOf, MachineOptions } from './machine';
import { assertPayment } from './machine-payment';
import { assertPublicImage } from './public-image';

export const ZONE_SPREAD = 3;
export const DATA_DISK = { sizeGiB: 100 };
const ofPlatforms = new WeakMap<object, MachineSupply>();

/** Gives the machines of a platform on ECS their addresses, images, role and agent. */
export class MachineSupply {
  /** The addresses of each zone, in the network's order. */
  public readonly plans: readonly { readonly vswitch: IVswitch; readonly addresses: ZoneAddresses }[];
  public readonly images: ContainerImages;
  public readonly roles: MachineRoles;
  private check: AccountCheck | undefined;
  private program: AgentProgram | undefined;

  /**
   * @param agentId construct id of the agent
   * @throws ValidationError for bad input
   */
  public constructor(
    private readonly platform: Construct,
    private readonly props: EcsSettings,
    private readonly agentId: string,
  ) {
    assertIdentifiers(platform, {
      keyPair: props.keyPair,
      ramRole: props.ramRole,
      httpTokens: props.httpTokens,
    });
    if (isToken(props.tags)) {
      throw new ValidationError(
        platform,
        'the keys of tags must be known at synth, got a token for the whole map: write e.g. { team: variable.stringValue }',
      );
    }
    assertKnown(platform, { 'machineImage.os': props.machineImage.os });
    assertOptions(platform, props.engine, ENGINE_SETTINGS, 'engine');
    if (props.keyPair !== undefined && props.password !== undefined) {
      throw new ValidationError(platform, 'keyPair and password exclude each other: keep the key pair');
    }
    if (props.password !== undefined) assertSecret(platform, 'password', props.password);
    this.images = new ContainerImages(platform, props, {
      region: () => this.region,
      agent: () => this.agent,
      tags: () => this.tags(),
      identity: () => this.check?.identity,
      provider: () => this.check?.provider,
      machines: () => this.check?.describeImageHosts(),
    });
    this.roles = new MachineRoles(platform, props, () => this.images.madeBucket);
    this.images.onBucket(() => {
      this.roles.letAllRead();
    });
    assertReadsUserData(platform, props.machineImage, props.httpTokens ?? 'required');
    this.plans = props.network.vswitches.map((vswitch) => ({
      vswitch,
      addresses: new ZoneAddresses(platform, props, vswitch),
    }));
    this.beforeSynth(() => {
      const zones = this.plans.map(({ addresses }) => addresses);
      if (props.addressBlock === undefined) warnOfUnfixedBlocks(platform, zones);
    });
    ofPlatforms.set(platform, this);
  }

  public get agent(): AgentProgram {
    this.program ??= new AgentProgram(this.platform, this.agentId, 'alicloud');
    return this.program;
  }

  /** Checks the account before the machines are bought. The first call creates it. */
  public get accountCheck(): AccountCheck {
    // The id is capitalised so that it cannot clash with a group, whose name is in lower case.
    this.check ??= new AccountCheck(this.platform, 'Account', {
      platform: this.props,
      region: this.region,
      agent: this.agent,
      tags: this.tags(),
      images: this.images,
    });
    return this.check;
  }

  /** Lets the machines keep backups in OSS. Their role may be that of the image bucket. */
  public allowAccess(access: RoleAccess): void {
    this.images.prepare(['backup']);
    this.roles.allowAccess(access);
  }

  /** Runs `step` when the program is complete, but resources can still be added. */
  public beforeSynth(step: () => void): void {
    Aspects.of(this.platform).add({
      visit: (node) => {
        if (node === this.platform) step();
      },
    });
  }

  /** e.g. `cn-hangzhou`. */
  public get region(): string {
    return regionOfZone(this.platform, this.plans[0]?.vswitch.zone ?? '');
  }

  /** Returns the tags of all resources. @throws ValidationError for those that the cloud rejects */
  public tags(): Readonly<Record<string, string>> {
    const tags = { stack: stackNameOf(this.platform), ...this.props.tags };
    assertTags(this.platform, tags, this.props.rollOut === false ? undefined : MAX_MACHINE_TAGS);
    return tags;
  }

  /** Fills in the defaults of the machine `name`. @throws ValidationError for a bad disk, image or payment */
  public machineOf(name: string, options: MachineOptions, vswitch: IVswitch): InstanceSpec {
    const overrides = mergedOverrides(this.props.overrides, options.overrides);
    assertPayment(this.platform, name, overrides['alicloud_instance']);
    return {
      overrides,
      securityGroups: options.securityGroups ?? [],
      instanceType: options.instanceType,
      deploymentSet: options.deploymentSet ?? true,
      imageId: this.imageFor(options.instanceType),
      systemDisk: diskOf(this.platform, 'systemDisk', options.systemDisk ?? { sizeGiB: 40 }),
      dataDisk: diskOf(this.platform, 'dataDisk', options.dataDisk ?? DATA_DISK),
      snapshots: options.snapshots,
      vswitch,
    };
  }

  public reaches(platform: IPlatform): boolean {
    const other = ofPlatforms.get(platform);
    if (other === undefined) return false;
    const { network, connectedNetworks = [] } = this.props;
    const peerings = this.platform.node.root.node.findAll().filter((each) => each instanceof NetworkPeering);
    const reached = [
      network,
      ...connectedNetworks,
      ...peerings.flatMap((each) => each.peerOf(network) ?? []),
    ];
    return reached.some((each) => isSameNetwork(each, other.props.network));
  }

  public reserveBalancerAddresses(group: string): Readonly<Record<string, string>> {
    return Object.fromEntries(
      this.plans.map(({ vswitch, addresses }) => [vswitch.zone, addresses.reserveVirtualIp(group)]),
    );
  }

  private imageFor(instanceType: string): string {
    const { machineImage } = this.props;
    const id = machineImage.idIn(this.platform, this.region);
    assertIdentifiers(this.platform, { machineImage: id });
    assertPublicImage(this.platform, machineImage, id, instanceType);
    return id;
  }
}
