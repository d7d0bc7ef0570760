// The package root loads this module on first use. Most machines have no role.
import { ecsRamRoleAttachment } from '@cdktf/provider-alicloud';
import { EcsDeploymentSet } from '@cdktf/provider-alicloud/lib/ecs-deployment-set';
import { EcsDiskAttachment } from '@cdktf/provider-alicloud/lib/ecs-disk-attachment';
import { Instance } from '@cdktf/provider-alicloud/lib/instance';
import { SecurityGroupRule } from '@cdktf/provider-alicloud/lib/security-group-rule';
import { Fn, ITerraformDependable, Lazy, TerraformResource } from 'cdktf';
import { Construct } from 'constructs';
import { FormerName } from '../compatibility/former-group-name';
import { describedByImage } from '../compatibility/single-container';
import { Connections } from '../core/connections/connections';
import { Port } from '../core/connections/port';
import { AdvertisedAddresses } from '../core/model/advertised-addresses';
import { ValidationError } from '../core/model/errors';
import { GroupSpec, hostNamed, HostSpec, portsOf, secretsOf, volumesOf } from '../core/model/host';
import { keepingLast } from '../core/model/last-answer';
import { defined } from '../core/model/options';
import { distinctPorts } from '../core/model/ports';
import { PortSpec, ServiceSpec } from '../core/model/service';
import { ITopologySource, Topology, topologyDisks, topologyHost } from '../core/model/topology';
import { IPlacedGroup } from '../core/platform';
import { dependsOn } from '../core/terraform/dependencies';
import { dependAtSynth } from '../core/terraform/late-dependencies';
import { keptWhen, RemovalGuard } from '../core/terraform/removal-guard';
import { TerraformData } from '../core/terraform/terraform-data';
import { forFirstBoot, withoutUnused } from '../machine/first-scripts';
import { assertMemory } from '../machine/machine-memory';
import { SecretConditions } from '../rollout/delivery/secrets';
import { Sections, shownFiles, shownOnce, shownServices } from '../rollout/delivery/shown-texts';
import { createDataDisk } from './data-disk';
import { EcsPlatformProps } from './ecs-platform-props';
import { keepDisks } from './former-disks';
import { HaVip } from './havip';
import { HostMachine, traitsOf } from './host-machine';
import { ImageBucket } from './image-bucket';
import { encryptionOf } from './machine';
import { machineLifecycle, warnOfPendingChanges } from './machine-changes';
import { cloudProtection, withoutDataDisks } from './machine-payment';
import { MachineRollOut, MachineRollOutProps, RolledMachine } from './machine-roll-out';
import { applyOverrides, overridesFor } from './overrides/apply-overrides';
import { PackedScripts } from './packed-scripts';
import { PresentMachines } from './present-machines';
import { SecurityGroup } from './security-group';
import { tagsOf } from './tags';
import { UndeclaredRules } from './undeclared-rules';
import { UserData } from './user-data';
import { resourcesOf, WaysIn } from './ways-in';

/** Settings that an `EcsGroup` gets from its platform. */
export interface EcsGroupProps extends Pick<
  MachineRollOutProps,
  'spec' | 'after' | 'possibleHosts' | 'tags'
> {
  readonly platform: EcsPlatformProps;
  /** Checks services that changed after the group was placed. */
  readonly admit: (spec: GroupSpec) => void;
  /** By the name of the host. */
  readonly machines: ReadonlyMap<string, HostMachine>;
  /** Names the image of a service on a machine. */
  readonly imageOf: (service: ServiceSpec, machine: HostMachine) => string;
  /** Holds the images. Absent where machines pull from a registry. */
  readonly bucket: ImageBucket | undefined;
  readonly floatingAddress: string | undefined;
  /** Where the hosts send their clients. */
  readonly advertised: AdvertisedAddresses;
  /** How to start the roll-out's agent. Absent when the machines cannot be reached. */
  readonly rollOut: Pick<MachineRollOutProps, 'region' | 'agent'> | undefined;
}

/**
 * The machines of one group, with their data disks and firewall.
 * The machines are spread over hardware that does not fail together.
 * Terraform ignores changed user data and images, since either would stop all machines at once.
 */
export class EcsGroup extends Construct implements IPlacedGroup, ITopologySource {
  /** All hosts serve; without a roll-out, their machines run and have their disks. */
  public readonly ready: ITerraformDependable;
  public readonly connections: Connections;
  private readonly deletionProtection: boolean;
  /** The group as its machines know it. */
  private readonly onMachines = keepingLast((spec: GroupSpec) =>
    this.props.rollOut === undefined ? withoutUnused(spec) : forFirstBoot(spec),
  );
  private readonly present: PresentMachines;
  private readonly machines: RolledMachine[] = [];
  private readonly ways: ITerraformDependable[] = [];

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: EcsGroupProps,
  ) {
    super(scope, id);
    const { name, formerName, hosts } = props.spec();
    const { network, deletionProtection = true, overrides } = props.platform;
    this.deletionProtection = deletionProtection;
    if (formerName !== undefined) new FormerName(this, formerName);
    if (name.includes('--')) {
      throw new ValidationError(
        this,
        `name must have single hyphens only, as the host name of a machine, got ${name}: choose another name`,
      );
    }
    const group = new SecurityGroup(this, 'firewall', {
      network,
      name,
      tags: props.tags,
      overrides: overridesFor(overrides, ['alicloud_security_group']),
    });
    this.connections = new Connections([group], () => this.portsFor('clients').map((port) => Port.of(port)));
    for (const port of this.portsFor('group')) this.connections.allowInternally(Port.of(port), port.name);
    const apart = [...props.machines.values()].some(({ deploymentSet }) => deploymentSet);
    const spread = apart ? this.createDeploymentSet(name) : undefined;
    applyOverrides(overrides, [spread]);
    const scripts = new PackedScripts(this, 'scripts');
    // A leaving host or service still talks to the others, so its rules must stay until it has left.
    const rules = group.node.children.filter((child) => child instanceof SecurityGroupRule);
    this.present = PresentMachines.of(scope, network.vpcId, [...props.machines.keys()]);
    const members = [...rules, ...hosts.flatMap((host) => this.createHost(host, group, spread, scripts))];
    const gone = props.possibleHosts.filter((host) => !this.hostNames.includes(host));
    if (hosts.some((host) => volumesOf(host).length > 0)) keepDisks(this, gone, props.platform.deleteDisks);
    if (props.floatingAddress !== undefined) members.push(this.createHaVip(props.floatingAddress, group));
    if (props.rollOut === undefined) warnOfPendingChanges(this, 'pending', this.machines);
    const ready = this.createReady(group, members);
    new SecretConditions(this, 'secret-conditions', ready, () => secretsOf(props.spec().hosts));
    this.ready = ready;
    this.node.addValidation({
      validate: () => {
        for (const host of props.spec().hosts)
          assertMemory(this, host, this.machineOf(host.name).instanceType);
        return [];
      },
    });
  }

  public comeAfter(wayIn: ITerraformDependable): void {
    this.ways.push(wayIn);
  }

  public servicesChanged(): void {
    const spec = this.props.spec();
    this.props.admit(spec);
    for (const { userData } of this.machines) userData.packServices();
  }

  /** Returns the instance id of host `name` as a token, or undefined for a host outside this group. */
  public instanceId(name: string): string | undefined {
    return this.machines.find(({ host }) => host === name)?.instanceId;
  }

  public get hostNames(): readonly string[] {
    return this.machines.map(({ host }) => host);
  }

  /** Lists the security groups that hosts are in besides the firewall, with one entry a host and group. */
  public get joined(): readonly { readonly id: string; readonly host: HostSpec }[] {
    const { hosts } = this.props.spec();
    return hosts.flatMap((host) =>
      this.machineOf(host.name).securityGroups.map(({ securityGroupId: id }) => ({ id, host })),
    );
  }

  public describeTopology(): Partial<Topology> {
    const { name, hosts } = this.props.spec();
    return {
      hosts: hosts.map((host) => {
        const { instanceType, dataDisk, vswitch } = this.machineOf(host.name);
        return describedByImage(
          topologyHost(host, {
            group: { id: this.node.path, name },
            area: vswitch.vswitchId,
            machine: instanceType,
            disks: topologyDisks(host, () => `disk ${dataDisk.size} GiB`),
          }),
        );
      }),
      firewalls: this.connections.securityGroups.map(({ securityGroupId }) => ({
        id: securityGroupId,
        members: hosts,
      })),
    };
  }

  private createReady(firewall: SecurityGroup, members: readonly ITerraformDependable[]): TerraformData {
    const { spec, rollOut, after } = this.props;
    const delivered = (): GroupSpec => (rollOut === undefined ? this.onMachines(spec()) : spec());
    const shown = {
      services: Lazy.anyValue({ produce: () => shownServices(delivered().hosts) }),
      machines: Lazy.anyValue({
        produce: () =>
          shownOnce(Object.fromEntries(this.machines.map((each) => [each.host, this.shown(each)]))),
      }),
    };
    if (rollOut !== undefined) {
      const { ready, request } = new MachineRollOut(this, 'roll-out', {
        ...this.props,
        ...rollOut,
        members,
        after: [...after, ...this.archives],
        machines: this.machines,
        shown,
        firewall: firewall.securityGroupId,
        advertisedWays: () => [
          ...WaysIn.of(this).from(this.advertisedAddresses()),
          ...resourcesOf(this.ways),
        ],
      });
      new UndeclaredRules(this, 'rules', { ...rollOut, request, name: spec().name, firewall, after: ready });
      return ready;
    }
    return new TerraformData(this, 'members', {
      triggersReplace: { hosts: this.hostNames, ...shown },
      dependsOn: [...members],
    });
  }

  /** Lists what must be done before a machine asks for an image. */
  private get archives(): readonly ITerraformDependable[] {
    return this.props.bucket === undefined ? [] : [this.props.bucket.filled];
  }

  private advertisedAddresses(): readonly string[] {
    return [...this.props.advertised.snapshot()]
      .filter(([hostAndPort]) => this.hostNames.some((name) => hostAndPort.startsWith(`${name}:`)))
      .map(([, { address }]) => address);
  }

  private createDeploymentSet(name: string): EcsDeploymentSet {
    return new EcsDeploymentSet(this, 'spread', {
      deploymentSetName: name,
      strategy: 'Availability',
      onUnableToRedeployFailedInstance: 'CancelMembershipAndStart',
    });
  }

  private portsFor(audience: PortSpec['audience']): readonly PortSpec[] {
    return distinctPorts(this.props.spec().hosts.flatMap(portsOf)).filter(
      (port) => port.audience === audience,
    );
  }

  private createHost(
    host: HostSpec,
    group: SecurityGroup,
    spread: EcsDeploymentSet | undefined,
    scripts: PackedScripts,
  ): ITerraformDependable[] {
    const { props, deletionProtection, present } = this;
    const { keyPair, password, ramRole = props.bucket?.role, httpTokens } = props.platform;
    const machine = this.machineOf(host.name);
    const { systemDisk, dataDisk, vswitch } = machine;
    const firewalls = [group, ...machine.securityGroups];
    const payment = machine.overrides['alicloud_instance'] ?? {};
    const protection = cloudProtection(this, host.name, { payment, deletionProtection, present });
    const disk =
      volumesOf(host).length === 0
        ? undefined
        : createDataDisk(this, host.name, { machine, deletionProtection, tags: props.tags });
    // A disk's serial number is its id without "d-"; see "Query the serial numbers of disks".
    const diskSerial = disk === undefined ? '' : Fn.substr(disk.id, 2, -1);
    const userData = new UserData(this, `${host.name}-user-data`, {
      platform: props.platform,
      imageOf: (service) => props.imageOf(service, machine),
      bucket: props.bucket?.name,
      host: () => hostNamed(this.onMachines(props.spec()), host.name),
      leanHost: () => hostNamed(forFirstBoot(this.onMachines(props.spec())), host.name),
      scripts,
      diskSerial,
    });
    const instance = new Instance(this, host.name, {
      instanceName: host.name,
      hostName: host.name,
      instanceType: machine.instanceType,
      imageId: machine.imageId,
      vswitchId: vswitch.vswitchId,
      privateIp: host.address,
      securityGroups: [...new Set(firewalls.map(({ securityGroupId }) => securityGroupId))],
      ...(spread === undefined || !machine.deploymentSet ? {} : { deploymentSetId: spread.id }),
      internetMaxBandwidthOut: 0,
      ...withoutDataDisks(payment),
      httpEndpoint: 'enabled',
      httpTokens: httpTokens ?? 'required',
      systemDiskCategory: systemDisk.category,
      systemDiskSize: systemDisk.size,
      systemDiskEncrypted: systemDisk.encrypted,
      ...defined({
        systemDiskKmsKeyId: systemDisk.kmsKeyId,
        systemDiskPerformanceLevel: systemDisk.performanceLevel,
      }),
      deletionProtection: protection.argument,
      ...defined({ keyName: keyPair, password: password?.value }),
      ...tagsOf(this, props.tags),
      userData: userData.base64,
      dependsOn: dependsOn(this, [
        // Machines boot side by side. The roll-out waits for their dependencies.
        ...(props.rollOut === undefined ? props.after : []),
        ...this.archives,
        ...(vswitch.egress === undefined ? [] : [vswitch.egress]),
      ]),
      // Starts a machine that was stopped by hand, or by a change that failed half-way.
      status: 'Running',
      lifecycle: {
        ...machineLifecycle(host, vswitch.zone, props.platform, payment),
        preventDestroy: deletionProtection,
        precondition: [
          ...userData.conditions(present.attribute(host.name, 'id')),
          ...present.diskConditions(host.name, systemDisk, dataDisk),
          ...protection.conditions,
        ],
      },
    });
    RemovalGuard.of(this).add(instance, 'machine', deletionProtection);
    const role =
      ramRole === undefined
        ? undefined
        : new ecsRamRoleAttachment.EcsRamRoleAttachment(this, `${host.name}-role`, {
            instanceId: instance.id,
            ramRoleName: ramRole,
          });
    const diskAttachment =
      disk === undefined
        ? undefined
        : new EcsDiskAttachment(this, `${host.name}-data-attachment`, {
            diskId: disk.id,
            instanceId: instance.id,
            ...keptWhen(deletionProtection),
          });
    applyOverrides(machine.overrides, [instance, disk, role, diskAttachment]);
    // Each read of `id` gives another token, and front ends are found by this one.
    const instanceId = instance.id;
    const waysIn = (): readonly TerraformResource[] => [
      ...resourcesOf([role, ...firewalls]),
      ...WaysIn.of(this).to([instanceId, host.address]),
    ];
    // A new broker starts at its first boot, without a roll-out, but not without its disk.
    if (diskAttachment !== undefined) dependAtSynth(diskAttachment, waysIn);
    this.machines.push({
      host: host.name,
      instance,
      instanceId,
      waysIn,
      hasPayment: payment['instance_charge_type'] !== undefined,
      instanceTraits: traitsOf(machine, props.platform),
      userData,
      diskSerial,
      hasSnapshots: disk !== undefined && machine.snapshots !== undefined,
      ...defined({ diskAttachment }),
    });
    return [instance, role, diskAttachment].filter((made) => made !== undefined);
  }

  /** Shows a machine in the plan, which ignores the machine's user data. */
  private shown({ host, userData, instanceTraits, hasSnapshots }: RolledMachine): Sections {
    const { imageId, systemDisk, dataDisk } = this.machineOf(host);
    const { os, docker } = userData;
    const scripts = userData.machineScripts.map(({ path: name, text }) => ({ name, text }));
    const machine = {
      image: imageId,
      os,
      docker,
      systemDisk: encryptionOf(systemDisk),
      dataDisk: encryptionOf(dataDisk),
      ...(hasSnapshots && { hasSnapshots }),
      // A change of these traits starts a roll-out, which applies it to existing machines.
      ...(this.props.rollOut === undefined ? {} : { instance: instanceTraits }),
    };
    return { ...shownFiles(userData.machineFiles, scripts), machine };
  }

  private createHaVip(address: string, firewall: SecurityGroup): ITerraformDependable {
    const [first = ''] = this.hostNames;
    const havip = new HaVip(this, 'floating-address', {
      name: this.props.spec().name,
      vswitch: this.machineOf(first).vswitch,
      address,
      deletionProtection: this.deletionProtection,
      tags: this.props.tags,
      overrides: overridesFor(this.props.platform.overrides, [
        'alicloud_vpc_ha_vip',
        'alicloud_havip_attachment',
      ]),
    });
    for (const { host, instanceId } of this.machines)
      havip.attach(host, instanceId, this.machineOf(host).vswitch);
    WaysIn.of(this).add({ from: address, parts: [firewall] });
    return havip.ready;
  }

  private machineOf(name: string): HostMachine {
    const machine = this.props.machines.get(name);
    if (machine === undefined) throw new Error(`host ${name} has no machine`);
    return machine;
  }
}
