// The package root loads these bindings on first use. Most stacks need none of them.
import { havipAttachment, vpcHaVip } from '@cdktf/provider-alicloud';
import { ITerraformDependable } from 'cdktf';
import { Construct } from 'constructs';
import { ValidationError } from '../../core/model/errors';
import { assertOptions, checkedProps, omitUndefined } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { shareDependency } from '../../core/terraform/blocks/dependencies';
import { guardStack } from '../../core/terraform/guards/guards';
import { preventDestroyIf } from '../../core/terraform/guards/removal-guard';
import { defaultName } from '../../core/terraform/names/default-names';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { IngressRegistry } from '../access/ingress-registry';
import { claimAddress, markRejectable } from '../account/purchase-order';
import { OPTIONS } from '../options.generated';
import { applyOverrides } from '../overrides/apply-overrides';
import { assertOverrides } from '../overrides/override-checks';
import { Overrides } from '../overrides/overrides';
import { resourceName } from '../resource-name';
import { tagsOf } from '../tags';
import { assertVswitchAddress } from './cidr';
import { IVswitch } from './network-interfaces';

/** The default quota of attachments. */
const MAX_ATTACHED_HOSTS = 2;

/** Attributes of an existing virtual IP. */
export interface HaVipAttributes {
  readonly haVipId: string;
  readonly address: string;
  readonly vswitch: IVswitch;
}

/** A virtual IP (VIP) that moves between the hosts of one vSwitch. */
export interface IHaVip extends HaVipAttributes {
  /** Depend on this to come after the hosts that are attached so far. */
  readonly ready: ITerraformDependable | undefined;
  /**
   * Lets a host hold the address. Hosts are attached one by one, since parallel attachments collide.
   * @param hostName stable and unique among the hosts
   * @param vswitch where the host is
   * @throws ValidationError when the host is in another zone or vSwitch, and for a third host
   */
  attach(hostName: string, instanceId: string, vswitch: IVswitch): void;
}

/** Settings of a `HaVip`. */
export interface HaVipProps {
  /** The vSwitch of the address and of its hosts. */
  readonly vswitch: IVswitch;
  /** @default chosen by the cloud at the first apply */
  readonly address?: string;
  /** @default `<stack>-<construct path>` */
  readonly name?: string;
  /** Makes Terraform reject to replace the address. @default false */
  readonly deletionProtection?: boolean;
  /** @default none */
  readonly tags?: Readonly<Record<string, string>>;
  /** Additional provider arguments for the resources. @default none */
  readonly overrides?: Overrides<'alicloud_vpc_ha_vip' | 'alicloud_havip_attachment'>;
}

/** The hosts that may hold an address. */
abstract class HaVipHosts extends Construct implements IHaVip {
  public abstract readonly haVipId: string;
  public abstract readonly address: string;
  public abstract readonly vswitch: IVswitch;
  protected abstract readonly overrides: HaVipProps['overrides'];
  private readonly attachments: havipAttachment.HavipAttachment[] = [];

  public attach(hostName: string, instanceId: string, vswitch: IVswitch): void {
    assertIdentifiers(this, { haVipId: this.haVipId, instanceId });
    this.assertSame('zone', hostName, vswitch.zone, this.vswitch.zone);
    this.assertSame('vSwitch', hostName, vswitch.vswitchId, this.vswitch.vswitchId);
    if (this.attachments.length === MAX_ATTACHED_HOSTS) {
      throw new ValidationError(
        this,
        `a HaVip can have at most ${MAX_ATTACHED_HOSTS} hosts, got ${hostName} as well: use LoadBalancer for more`,
      );
    }
    const attachment = new havipAttachment.HavipAttachment(this, `attachment-${hostName}`, {
      haVipId: this.haVipId,
      instanceId,
      // Without force, UnassociateHaVip rejects the holder of the address: "Forbidden.UnassociateMaster".
      force: true,
      ...(this.attachments.length === 0 ? {} : { dependsOn: this.attachments.slice(-1) }),
    });
    applyOverrides(this.overrides, [attachment]);
    this.attachments.push(attachment);
    IngressRegistry.of(this).add({ from: this.address, to: instanceId, parts: [attachment] });
  }

  public get ready(): ITerraformDependable | undefined {
    return this.attachments.at(-1);
  }

  private assertSame(what: string, hostName: string, host: string, own: string): void {
    if (host === own || isUnresolved(host) || isUnresolved(own)) return;
    throw new ValidationError(
      this,
      `hosts must be in the ${what} of the address, ${own}, got ${hostName} in ${host}: use LoadBalancer or ` +
        'NetworkLoadBalancer across zones',
    );
  }
}

/** An existing virtual IP. */
class ImportedHaVip extends HaVipHosts {
  public readonly haVipId: string;
  public readonly address: string;
  public readonly vswitch: IVswitch;
  protected readonly overrides = undefined;

  public constructor(scope: Construct, id: string, { haVipId, address, vswitch }: HaVipAttributes) {
    super(scope, id);
    guardStack(this);
    this.haVipId = haVipId;
    this.address = address;
    this.vswitch = vswitch;
  }
}

/**
 * A private virtual IP (VIP) that moves between two hosts of one vSwitch. VRRP decides which host holds it.
 * The account needs the quota `vpc_privilege_allow_buy_havip_instance`, which is granted on request.
 *
 * For a `HaproxyPair` on an `EcsPlatform`, set `zoneSpread: 1` in `machines.proxy`.
 */
export class HaVip extends HaVipHosts {
  /** Imports an existing virtual IP. Hosts can be attached to it. */
  public static fromAttributes(scope: Construct, id: string, attributes: HaVipAttributes): IHaVip {
    return new ImportedHaVip(scope, id, attributes);
  }

  public readonly haVipId: string;
  public readonly address: string;
  public readonly vswitch: IVswitch;
  protected readonly overrides: HaVipProps['overrides'];
  private readonly resource: vpcHaVip.VpcHaVip;

  /** @throws ValidationError for an address outside the vSwitch, or reserved by the cloud */
  public constructor(scope: Construct, id: string, props: HaVipProps) {
    super(scope, id);
    guardStack(this);
    assertOptions(this, props, checkedProps(OPTIONS.HaVipProps, new.target === HaVip));
    const { vswitch, address, deletionProtection = false, tags, overrides } = props;
    assertOverrides(this, overrides, ['alicloud_vpc_ha_vip', 'alicloud_havip_attachment']);
    this.overrides = overrides;
    assertIdentifiers(this, { vswitchId: vswitch.vswitchId });
    if (address !== undefined) assertVswitchAddress(this, address, vswitch);
    this.vswitch = vswitch;
    const haVipName = resourceName(this, props.name ?? defaultName(this));
    this.resource = new vpcHaVip.VpcHaVip(this, 'havip', {
      vswitchId: vswitch.vswitchId,
      haVipName,
      ...omitUndefined({ ipAddress: address }),
      ...tagsOf(this, tags),
      ...preventDestroyIf(deletionProtection),
    });
    applyOverrides(overrides, [markRejectable(this.resource)]);
    claimAddress(this.resource, haVipName, vswitch.vswitchId, address);
    this.haVipId = this.resource.id;
    this.address = address ?? this.resource.ipAddress;
  }

  /** Depend on this to come after the address and the hosts that are attached so far. */
  public override get ready(): ITerraformDependable {
    return shareDependency(super.ready ?? this.resource);
  }
}
