import { Construct } from 'constructs';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { GroupSpec } from '../core/model/hosts/host';
import { memoryOf } from '../core/model/hosts/services';
import { has, kindOf } from '../core/model/options/option-kinds';
import { TerraformData } from '../core/terraform/blocks/terraform-data';
import { DockerGroup } from './docker-group';
import { IPublishable, PublishedGroup } from './publications';

/** A volume, with the name of its group and the kind of software that it is for. */
type PlacedVolume = Readonly<Record<'name' | 'group' | 'kind', string>>;

/** The groups of one platform, each as it was placed. */
export class PlacedGroups {
  private readonly specs = new Map<DockerGroup, GroupSpec>();
  /** By the name of their group. */
  private readonly floatingAddresses = new Map<string, string>();

  public get names(): readonly string[] {
    return [...this.specs.values()].map(({ name }) => name);
  }

  public get rollOuts(): readonly TerraformData[] {
    return [...this.specs.keys()].map(({ ready }) => ready);
  }

  /** The addresses of all hosts, and all VIPs. */
  public get addresses(): readonly string[] {
    const hosts = [...this.specs.values()].flatMap((spec) => spec.hosts);
    return [...hosts.map(({ address }) => address), ...this.floatingAddresses.values()];
  }

  /** Each host's name and memory in MiB, including services added since it was placed. */
  public get memory(): readonly (readonly [string, number])[] {
    const hosts = [...this.specs.keys()].flatMap((group) => group.hosts);
    return hosts.map(({ name, services }) => [name, memoryOf(services)]);
  }

  public get volumes(): readonly PlacedVolume[] {
    return [...this.specs].flatMap(([{ volumes }, { name: group }]) =>
      [...volumes].map(([name, kind]) => ({ name, group, kind })),
    );
  }

  public add(group: DockerGroup, spec: GroupSpec): void {
    this.specs.set(group, spec);
  }

  public addFloatingAddress(group: string, address: string): void {
    this.floatingAddresses.set(group, address);
  }

  /**
   * Finds the group that `construct` has placed.
   * @throws ValidationError when it has placed none here
   */
  public of(subject: ErrorSubject, construct: IPublishable): PublishedGroup {
    for (const [{ ready }, spec] of has(construct, 'ready') ? this.specs : []) {
      if (construct.ready === ready)
        return { construct, spec, floatingAddress: this.floatingAddresses.get(spec.name) };
    }
    const given = Construct.isConstruct(construct) ? construct.node.path : kindOf(construct);
    throw new ValidationError(
      subject,
      `publish needs a HaproxyPair or a cluster on this platform, got ${given}: ` +
        'pass a construct that uses this platform',
    );
  }
}
