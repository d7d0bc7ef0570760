// The package root loads these bindings on first use. Most stacks need none of them.
import { pvtzZone, pvtzZoneAttachment, pvtzZoneRecord } from '@cdktf/provider-alicloud';
import { Construct } from 'constructs';
import { Address4 } from 'ip-address/dist/ipv4';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { ITopologySource, Topology, TopologyName } from '../../core/model/hosts/topology';
import { assertOptions, checkedProps } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertInteger } from '../../core/model/options/values';
import { guardStack } from '../../core/terraform/guards/guards';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { recordDnsName } from '../../core/tls/client-names';
import { IngressRegistry } from '../access/ingress-registry';
import { markRejectable, PurchaseOrder } from '../account/purchase-order';
import { OPTIONS } from '../options.generated';
import { applyOverrides } from '../overrides/apply-overrides';
import { assertOverrides } from '../overrides/override-checks';
import { Overrides } from '../overrides/overrides';
import { DNS_TYPES } from '../overrides/resource-types';
import { regionOfZone } from '../provider/region';
import { tagsOf } from '../tags';
import { INetwork } from './network-interfaces';
import { createBindingStep } from './zone-bindings';

const LABEL = '[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?';
const RECORD_FORM = new RegExp(`^${LABEL}(?:\\.${LABEL})*$`);
const ZONE_FORM = new RegExp(`^${LABEL}(?:\\.${LABEL})+$`);
const MAX_NAME_CHARACTERS = 253;
/** Id of the resource that attaches a zone to its networks. An imported zone has none. */
const ATTACHMENT_ID = 'attachment';
const TTL_SECONDS = { least: 5, most: 86_400 } as const;

/** Attributes of an existing zone. */
export interface PrivateDnsAttributes {
  readonly zoneId: string;
  /** e.g. `brokers.internal`. */
  readonly zoneName: string;
}

/** DNS names that resolve within private networks. */
export interface IPrivateDns extends PrivateDnsAttributes {
  /**
   * Adds an A record.
   * @param name within the zone, e.g. `amqp`; `@` is the zone itself
   * @returns the full name, e.g. `amqp.brokers.internal`
   * @throws ValidationError for a bad name or address, and for a name that is taken
   */
  addRecord(name: string, address: string): string;
  /**
   * Adds a CNAME record, e.g. for a `NetworkLoadBalancer`.
   * @returns the full name
   * @throws ValidationError for a bad name, the zone itself, and a name that is taken
   */
  addAlias(name: string, target: string): string;
  /**
   * Adds hosts under their own names, e.g. `cluster.nodes`.
   * @returns the full names
   */
  addHosts(hosts: readonly { readonly name: string; readonly address: string }[]): readonly string[];
}

/** Settings of a `PrivateDns`. */
export interface PrivateDnsProps {
  /** Name of at least two parts, e.g. `brokers.internal`. Only this zone answers for names below it. */
  readonly zoneName: string;
  /**
   * Networks in which the names resolve, in any region. VPCs that others have bound stay bound.
   *
   * If a deploy that removes a network fails, check the zone in the console. That VPC stays bound if you
   * repeat the deploy from another folder, or hours later.
   */
  readonly networks: readonly INetwork[];
  /** How long clients cache an answer, 5 to 86400. @default 60 */
  readonly ttlSeconds?: number;
  /** @default none */
  readonly tags?: Readonly<Record<string, string>>;
  /** Additional provider arguments for the resources. @default none */
  readonly overrides?: Overrides<
    'alicloud_pvtz_zone' | 'alicloud_pvtz_zone_attachment' | 'alicloud_pvtz_zone_record'
  >;
}

/** The records of a zone. */
abstract class PrivateDnsRecords extends Construct implements IPrivateDns, ITopologySource {
  public abstract readonly zoneId: string;
  public abstract readonly zoneName: string;
  protected abstract readonly ttlSeconds: number;
  protected abstract readonly overrides: PrivateDnsProps['overrides'];
  private readonly records: TopologyName[] = [];

  public addRecord(name: string, address: string): string {
    const known = !isUnresolved(address);
    if (known && (!Address4.isValid(address) || address.includes('/'))) {
      throw new ValidationError(
        this,
        `record ${name} needs an IPv4 address, got ${address}: use addAlias for a name`,
      );
    }
    return this.add(name, 'A', address);
  }

  public addAlias(name: string, target: string): string {
    if (name === '@') {
      throw new ValidationError(
        this,
        'an alias must be below the zone, got @: DNS does not allow a CNAME at the zone apex',
      );
    }
    return this.add(name, 'CNAME', target);
  }

  public addHosts(hosts: readonly { readonly name: string; readonly address: string }[]): readonly string[] {
    return hosts.map(({ name, address }) => this.addRecord(name, address));
  }

  public describeTopology(): Partial<Topology> {
    return { names: [...this.records] };
  }

  private add(name: string, type: 'A' | 'CNAME', value: string): string {
    const full = name === '@' ? this.zoneName : `${name}.${this.zoneName}`;
    if (name !== '@' && (!RECORD_FORM.test(name) || full.length > MAX_NAME_CHARACTERS)) {
      throw new ValidationError(this, `record must be a lower-case DNS name, got "${name}": write e.g. amqp`);
    }
    const id = name === '@' ? 'zone-record' : `record-${name}`;
    if (this.node.tryFindChild(id) !== undefined) {
      throw new ValidationError(this, `record ${name} is added twice: rename one of them`);
    }
    assertIdentifiers(this, { zoneId: this.zoneId, zoneName: this.zoneName, target: value });
    this.records.push({ name: full, target: value });
    recordDnsName(this, full, value);
    const record = new pvtzZoneRecord.PvtzZoneRecord(this, id, {
      zoneId: this.zoneId,
      rr: name,
      type,
      value,
      ttl: this.ttlSeconds,
    });
    applyOverrides(this.overrides, [record]);
    PurchaseOrder.of(record).addRecord(record, value);
    const attachments = this.node.children.filter(({ node }) => node.id === ATTACHMENT_ID);
    IngressRegistry.of(this).add({ from: full, to: value, parts: [record, ...attachments] });
    return full;
  }
}

/** An existing zone. */
class ImportedPrivateDns extends PrivateDnsRecords {
  public readonly zoneId: string;
  public readonly zoneName: string;
  protected readonly ttlSeconds = 60;
  protected readonly overrides = undefined;

  public constructor(scope: Construct, id: string, { zoneId, zoneName }: PrivateDnsAttributes) {
    super(scope, id);
    guardStack(this);
    this.zoneId = zoneId;
    this.zoneName = zoneName;
  }
}

/** DNS names for nodes and endpoints that resolve only in private networks (PrivateZone). */
export class PrivateDns extends PrivateDnsRecords {
  /** Imports an existing zone. Records can be added to it. */
  public static fromAttributes(scope: Construct, id: string, attributes: PrivateDnsAttributes): IPrivateDns {
    return new ImportedPrivateDns(scope, id, attributes);
  }

  public readonly zoneId: string;
  public readonly zoneName: string;
  protected readonly ttlSeconds: number;
  protected readonly overrides: PrivateDnsProps['overrides'];

  /** @throws ValidationError for a bad name or time, and when there is no network */
  public constructor(scope: Construct, id: string, props: PrivateDnsProps) {
    super(scope, id);
    guardStack(this);
    assertOptions(this, props, checkedProps(OPTIONS.PrivateDnsProps, new.target === PrivateDns));
    const { zoneName, networks, ttlSeconds = 60, tags, overrides } = props;
    assertOverrides(this, overrides, DNS_TYPES);
    assertZone(this, zoneName);
    if (networks.length === 0) {
      throw new ValidationError(
        this,
        'at least one network is required in networks, got none: the names would not resolve anywhere',
      );
    }
    assertInteger(this, 'ttlSeconds', ttlSeconds, TTL_SECONDS.least, TTL_SECONDS.most);
    const zone = new pvtzZone.PvtzZone(this, 'zone', {
      zoneName,
      ...tagsOf(this, tags),
    });
    const attachment = new pvtzZoneAttachment.PvtzZoneAttachment(this, ATTACHMENT_ID, {
      zoneId: markRejectable(zone).id,
      // Without a region, the provider looks for each VPC in its own region.
      vpcs: networks.map(({ vpcId, vswitches }) => ({ vpcId, ...regionOf(this, vswitches) })),
      lifecycle: { ignoreChanges: ['vpcs'] },
    });
    createBindingStep(this, 'bindings', { zoneName, networks, attachment });
    applyOverrides(overrides, this.node.children);
    this.overrides = overrides;
    this.zoneId = zone.id;
    this.zoneName = zoneName;
    this.ttlSeconds = ttlSeconds;
  }
}

/** Returns the region of a network, if it is known at synth. */
function regionOf(subject: ErrorSubject, vswitches: INetwork['vswitches']): { readonly regionId?: string } {
  const zone = vswitches.map((vswitch) => vswitch.zone).find((each) => !isUnresolved(each));
  return zone === undefined ? {} : { regionId: regionOfZone(subject, zone) };
}

function assertZone(subject: ErrorSubject, zoneName: string): void {
  if (ZONE_FORM.test(zoneName) && zoneName.length <= MAX_NAME_CHARACTERS) return;
  throw new ValidationError(
    subject,
    'zoneName (dnsZone in YAML) must be a lower-case DNS name with at least two labels, ' +
      `got "${zoneName}": write e.g. brokers.internal`,
  );
}
