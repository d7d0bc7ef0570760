import { Construct } from 'constructs';
import { cacheLastResult } from '../../core/model/cache-last-result';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { HostAlias, HostSpec } from '../../core/model/hosts/host';
import { ServiceSpec } from '../../core/model/hosts/service';
import { MAX_HOSTS_PER_BLOCK } from '../../core/model/network/addresses';
import { assertOptions } from '../../core/model/options/options';
import { describeValue } from '../../core/model/options/unresolved';
import { assertInteger } from '../../core/model/options/values';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { SecurityGroup } from '../access/security-group';
import { ProviderIdentity } from '../agent/api/credentials';
import type { ImageUse } from '../agent/images/image-checks';
import { ImageBucket } from '../images/image-bucket';
import { createDeploymentSet, createMachine, EcsMachine, EcsMachineProps } from '../instance/ecs-machine';
import { InstanceSpec } from '../instance/instance-spec';
import { assertInstanceType, assertSecurityGroups } from '../instance/machine';
import { MachineSupply, ZONE_SPREAD } from '../instance/machine-supply';
import { PresentMachines } from '../instance/present-machines';
import { architectureOf } from '../instance/public-image';
import { assertRemovedHosts, keepDisks, possibleHosts } from '../instance/removed-disks';
import { OPTIONS } from '../options.generated';
import { providerIdentity } from '../provider/provider-identity';
import { PackedScripts } from '../user-data/packed-scripts';
import { SharedEcsPlatformProps } from './shared-ecs-platform-props';

const COUNT = 3;
/** Leaves room for a number within the 63 characters of a host name. */
const NAME = /^(?=.{2,60}$)[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/;

/** A machine that groups share. Its `host` is its own name. */
export type SharedMachine = EcsMachine & InstanceSpec & Pick<HostAlias, 'address'>;

/** Settings of `SharedMachines`. */
export interface SharedMachinesProps {
  readonly name: string;
  readonly platform: SharedEcsPlatformProps;
  readonly supply: MachineSupply;
  /** Lists the hosts that are placed so far. */
  readonly hosts: () => readonly HostSpec[];
}

/** Machines that boot with Docker and no service, each with a data disk, behind one firewall. */
export class SharedMachines extends Construct {
  public readonly all: readonly SharedMachine[];
  /** An instance can be in only a few security groups, so all groups of hosts share this one. */
  public readonly firewall: SecurityGroup;
  /** The bucket, if it is needed whichever groups are placed. */
  public readonly bucket: ImageBucket | undefined;
  /** Names that machines have or may have had. */
  public readonly possibleNames: readonly string[];

  /** @throws ValidationError for bad input */
  public constructor(
    scope: Construct,
    id: string,
    private readonly props: SharedMachinesProps,
  ) {
    super(scope, id);
    const { name, platform, supply } = props;
    const { network, machines: options, deleteDisks = [] } = platform;
    assertMachines(scope, props);
    const { count = COUNT, zoneSpread = ZONE_SPREAD } = options;
    const tags = supply.tags();
    this.possibleNames = possibleHosts(name, false);
    const names = this.possibleNames.slice(0, count);
    assertRemovedHosts(scope, deleteDisks, names, this.possibleNames);
    keepDisks(this, this.possibleNames.slice(count), deleteDisks);
    supply.images.prepare([]);
    supply.images.addUses(() => this.listImageUses());
    this.bucket = supply.images.bucket;
    this.firewall = new SecurityGroup(this, 'firewall', { network, name, tags });
    const common = {
      platform,
      tags,
      supply,
      firewall: this.firewall,
      spread: options.deploymentSet === false ? undefined : createDeploymentSet(this, name),
      present: PresentMachines.of(this, network.vpcId),
      hasData: true,
      after: this.bucket === undefined ? [] : [this.bucket.filled],
    };
    const scripts = new PackedScripts(this, 'scripts');
    for (const { addresses } of supply.plans) addresses.reserveBlock(name);
    this.all = names.map((own, index) => {
      const plan = supply.plans[index % zoneSpread];
      if (plan === undefined) {
        const { length } = supply.plans;
        throw new ValidationError(
          scope,
          `machines are spread over ${Math.min(zoneSpread, count)} zones, but the network has ${length}: add zones, or set machines.zoneSpread to ${length}`,
        );
      }
      const alias = { name: own, address: plan.addresses.host(name, index + 1) };
      const machine = supply.machineOf(own, options, plan.vswitch);
      const made = createMachine(this, alias, { ...common, machine, boot: this.bootOf(alias, scripts) });
      return { ...machine, ...made, address: alias.address };
    });
    this.keepName();
  }

  /** The first machine, which represents what all have in common. */
  public get first(): SharedMachine {
    const [first] = this.all;
    if (first === undefined) throw new Error(`${this.props.name} has no machine`);
    return first;
  }

  /** The identity of the machines' provider, which is known only at synth. */
  public get role(): ProviderIdentity | undefined {
    return providerIdentity(this.first.instance);
  }

  public findByAddress(address: string | undefined): SharedMachine | undefined {
    return this.all.find((machine) => machine.address === address);
  }

  public imageOf({ software }: ServiceSpec): string {
    const { instanceType, imageId } = this.first;
    return this.props.supply.images.nameFor(software, architectureOf(instanceType, imageId));
  }

  private listImageUses(): readonly ImageUse[] {
    return this.props.hosts().flatMap(({ name, address, services }) =>
      services.map((service) => ({
        machine: this.findByAddress(address)?.host ?? '',
        container: `${this.props.name}.${name}.${service.name}`,
        image: this.imageOf(service),
      })),
    );
  }

  /** Makes a machine fetch the images of its hosts while it boots. */
  private bootOf(alias: HostAlias, scripts: PackedScripts): EcsMachineProps['boot'] {
    const imageOf = (service: ServiceSpec): string => this.imageOf(service);
    const images = (): readonly string[] =>
      this.props
        .hosts()
        .filter(({ address }) => address === alias.address)
        .flatMap(({ services }) => services.map(imageOf))
        .sort();
    // User data is rendered again only for another object.
    const bare = cacheLastResult<string, HostSpec>(() => ({ ...alias, services: [], aliases: [alias] }));
    const host = (): HostSpec => bare(images().join());
    return { imageOf, images, host, scripts, unitPrefix: `${this.props.name}.` };
  }

  /** Rejects a plan with another name, which would replace all machines and their disks at once. */
  private keepName(): void {
    const { name } = this.props;
    const errorMessage = `the name of shared machines cannot change, got ${name}: set name: '\${self.input}' on the platform`;
    new TerraformData(this, 'name', {
      input: name,
      lifecycle: {
        ignoreChanges: ['input'],
        postcondition: [{ condition: `\${self.input == "${name}"}`, errorMessage }],
      },
    });
  }
}

function assertMachines(subject: ErrorSubject, { name, platform: { machines } }: SharedMachinesProps): void {
  if (!NAME.test(name)) {
    throw new ValidationError(
      subject,
      `name must be 2 to 60 lower-case letters, digits and single hyphens, starting with a letter and not ending in a hyphen, got "${describeValue(name)}": set name to e.g. messaging`,
    );
  }
  assertOptions(subject, machines, OPTIONS.SharedMachineOptions, 'machines');
  assertInstanceType(subject, machines.instanceType);
  assertSecurityGroups(subject, 'machines.securityGroups', machines.securityGroups);
  for (const option of ['count', 'zoneSpread'] as const) {
    const value = machines[option];
    if (value !== undefined) assertInteger(subject, `machines.${option}`, value, 1, MAX_HOSTS_PER_BLOCK);
  }
}
