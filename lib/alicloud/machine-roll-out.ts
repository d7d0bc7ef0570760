import { IResolveContext, ITerraformDependable, Lazy, TerraformResource } from 'cdktf';
import { Construct } from 'constructs';
import { GroupSpec, HostSpec, severalServices } from '../core/model/hosts/host';
import { needsOf } from '../core/model/hosts/image-needs';
import { omitUndefined } from '../core/model/options/options';
import { hasExpression } from '../core/model/options/unresolved';
import { nodeScript } from '../core/node/script';
import { dependsOn } from '../core/terraform/blocks/dependencies';
import { dependAtSynth } from '../core/terraform/blocks/late-dependencies';
import { TerraformData } from '../core/terraform/blocks/terraform-data';
import { terraformText } from '../core/terraform/expressions/text';
import { triggerWhile } from '../core/terraform/expressions/trigger';
import { CheckedTarget } from '../core/savable';
import { ServicePlace } from '../machine/service-place';
import { BackupTargetCheck } from '../rollout/delivery/backup-target-check';
import { ClusterRecord } from '../rollout/delivery/cluster-record';
import { declaredGroup, declaredService } from '../rollout/delivery/declared-group';
import { GroupAccess } from '../rollout/delivery/group-access';
import { checkHostsInPlan } from '../rollout/delivery/host-check';
import { ComputedValue } from '../rollout/delivery/input-template';
import { RequestFile } from '../rollout/delivery/request-file';
import { renderRevision, REPAIRS } from '../rollout/delivery/shown-group';
import { ProviderIdentity } from './agent/api/credentials';
import type { ImageChecks } from './agent/images/image-checks';
import { EcsInput } from './agent/input';
import { DeclaredInstance } from './agent/instance/instance';
import { UNFINISHED_TAG } from './agent/instance/unfinished';
import { MachineAgentGroup, MachineAgentHost, PlacedMachine } from './agent/request';
import { EcsSettings } from './ecs-platform-props';
import { MachineMemberships, MachineMembershipsProps, MemberMachine } from './instance/machine-memberships';
import { forceDeleteOf } from './instance/machine-payment';
import { providerIdentity } from './provider/provider-identity';
import { UserData } from './user-data/user-data';
import { toCopy } from './user-data/user-data-parts';

/** A machine that a roll-out changes. */
export interface RolledMachine extends MemberMachine {
  readonly instanceId: string;
  /** Serial number of the data disk, a token. Empty for a host without volumes. */
  readonly diskSerial: string;
  /** Whether its data disk is under a snapshot policy. */
  readonly hasSnapshots: boolean;
  readonly userData: UserData;
  /** Declared properties of the instance. */
  readonly instanceTraits: DeclaredInstance;
}

/** Settings of a `MachineRollOut`. */
export interface MachineRollOutProps extends Omit<MachineMembershipsProps, 'request' | 'role'> {
  readonly spec: () => GroupSpec;
  readonly machines: readonly RolledMachine[];
  /** Texts that a plan shows. A change of one starts a roll-out. */
  readonly renderPlanDiff: (context: IResolveContext) => object;
  /** Disks, addresses and roles of the machines. */
  readonly members: readonly ITerraformDependable[];
  /** Resources that must exist before the roll-out. */
  readonly after: readonly ITerraformDependable[];
  /** Lists the resources behind the addresses and names that the hosts advertise. Call it only at synth. */
  readonly advertisedIngress: () => readonly TerraformResource[];
  /** Called at synth. */
  readonly imageChecks: () => ImageChecks;
  readonly region: string;
  readonly platform: Pick<EcsSettings, 'imageBucket'>;
  readonly tags: Readonly<Record<string, string>>;
}

/**
 * Brings a group's machines to the declared state, host by host, and completes once the group is healthy. The
 * agent delivers files and secrets through Cloud Assistant. Terraform itself would stop all machines.
 */
export class MachineRollOut extends Construct {
  public readonly ready: TerraformData;
  /** Comes before every roll-out. */
  public readonly firstDeploy: TerraformData;
  public readonly request: RequestFile;

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: MachineRollOutProps,
  ) {
    super(scope, id);
    this.request = new RequestFile(this, 'request', props.spec, (spec) => this.declare(spec));
    const { spec, machines, members, after, agent, renderPlanDiff } = props;
    const memberships = new MachineMemberships(this, 'machines', {
      ...props,
      request: this.request,
      role: () => this.role(),
    });
    const hosts = this.createHosts([...members, ...memberships.all]);
    dependAtSynth(hosts, props.advertisedIngress);
    const follows = [
      `${hosts.address}.id`,
      // A replaced machine or disk starts a roll-out.
      ...machines
        .flatMap(({ instance, diskAttachment }) => [instance, diskAttachment])
        .filter((made) => made !== undefined)
        .map((made) => attribute(made, 'id')),
    ];
    const record = new ClusterRecord(
      this,
      spec(),
      (input) => agent.onCreate('roll-out', { request: this.request.path, ...input }, this.request.values),
      scope,
    );
    const check = checkHostsInPlan<EcsInput>(this, {
      group: spec(),
      agent,
      request: this.request,
      isDeployed: record.isDeployed,
      confirmsEmptyStart: record.confirmsEmptyStart,
      input: { firewall: props.firewall, identity: () => ComputedValue.fromArguments(this.role()) },
    });
    const triggers = {
      ...renderRevision(this.request.hostsDigest, follows),
      [REPAIRS]: triggerWhile([...this.listConditions(), ...check.rollOut], 'serve'),
      ...record.triggers,
    };
    this.ready = new TerraformData(this, 'hosts-serve', {
      triggersReplace: Lazy.anyValue({ produce: (context) => ({ ...triggers, ...renderPlanDiff(context) }) }),
      dependsOn: dependsOn(this, [hosts, ...members, ...after]),
      provisioners: [
        agent.onCreate(
          'roll-out',
          { request: this.request.path, ...record.input, ...check.input },
          this.request.values,
        ),
      ],
    });
    GroupAccess.register(this.ready, 'alicloud', this.request);
    this.firstDeploy = record.firstDeploy;
    record.comeJustBefore(this.ready);
    agent.onCommand('group', this.ready, 'operate', () => this.request.forCommands());
  }

  /** See `IPlacedGroup.checkBackupTarget`. */
  public checkBackupTarget(target: CheckedTarget): void {
    new BackupTargetCheck(this, {
      ...this.props,
      target,
      request: this.request,
      ready: this.ready,
      hasMachines: true,
    });
  }

  /**
   * Creates the resource that is replaced when hosts or services are added or removed. It removes undeclared
   * ones from the group while they run, before Terraform deletes their listeners and firewall rules. It runs
   * nothing at creation: a failure would taint it, and Terraform would skip its destroy step.
   */
  private createHosts(after: readonly ITerraformDependable[]): TerraformData {
    const { spec, machines, agent } = this.props;
    return new TerraformData(this, 'hosts', {
      triggersReplace: Lazy.anyValue({
        produce: () => ({ hosts: machines.map(({ host }) => host), ...severalServices(spec().hosts) }),
      }),
      // A destroy step cannot refer to other resources, so their values are kept here.
      input: Lazy.anyValue({
        produce: () => ({ machines: this.describePlacedMachines(), ...omitUndefined({ role: this.role() }) }),
      }),
      dependsOn: dependsOn(this, after),
      provisioners: [
        agent.onDestroy<EcsInput>('leave', {
          request: this.request.path,
          previousGroup: {
            hosts: ComputedValue.fromExpression('self.triggers_replace.hosts'),
            services: ComputedValue.fromExpression('try(self.triggers_replace.services, {})'),
            machines: ComputedValue.fromExpression('try(self.input.machines, {})'),
          },
          identity: ComputedValue.fromExpression('try(self.input.role, null)'),
        }),
      ],
    });
  }

  /** Returns the identity of the machines' provider, which is known only at synth. */
  private role(): ProviderIdentity | undefined {
    const [first] = this.props.machines;
    return first === undefined ? undefined : providerIdentity(first.instance);
  }

  private describePlacedMachines(): Readonly<Record<string, Record<keyof PlacedMachine, unknown>>> {
    return Object.fromEntries(
      this.props.machines.map(({ host, instance, diskSerial }) => [
        host,
        { instanceId: instance.id, diskSerial, forceDelete: forceDeleteOf(instance) },
      ]),
    );
  }

  /** Lists conditions that hold while a machine differs or has the unfinished tag. */
  private listConditions(): readonly string[] {
    const { machines } = this.props;
    const tags = machines.map(({ instance }) => attribute(instance, 'tags'));
    const marked = `anytrue([for each in [${tags.join(', ')}] : each != null && contains(keys(coalesce(each, {})), "${UNFINISHED_TAG}")])`;
    return [marked, ...machines.flatMap(differencesOf)];
  }

  private declare(spec: GroupSpec): MachineAgentGroup {
    const { region, firewall, tags } = this.props;
    return {
      ...declaredGroup(this.request, spec, (host) => this.declareHost(host)),
      region,
      firewall,
      ...omitUndefined({
        identity: withTokens(this.role()),
        ossEndpoint: this.props.platform.imageBucket?.endpoint,
      }),
      tags: Object.entries(tags),
      imageChecks: this.props.imageChecks(),
      scripts: {
        firstBoot: nodeScript('host-first-boot').text,
        update: nodeScript('host-update').text,
        ...(this.props.machines.some(({ hasSnapshots }) => hasSnapshots) && {
          diskAge: nodeScript('host-disk-age').text,
        }),
      },
    };
  }

  private declareHost(host: HostSpec): MachineAgentHost {
    const { request } = this;
    const { instance, diskSerial, userData, instanceTraits } = this.machine(host.name);
    return {
      name: host.name,
      address: host.address,
      instanceId: instance.id,
      diskSerial,
      instance: instanceTraits,
      services: ServicePlace.allOn(host).map((place) => ({
        ...declaredService(request, host, place.service, place.settings(userData.imageOf(place.service))),
        image: {
          name: userData.imageOf(place.service),
          kind: place.service.software.kind,
          ...needsOf(host.name, place.service),
        },
        ...omitUndefined({ folder: place.folder }),
      })),
      files: filesOf(request, userData),
      userData: instanceTraits.image === undefined ? '' : request.secret({ value: userData.base64 }),
    };
  }

  private machine(host: string): RolledMachine {
    const found = this.props.machines.find((machine) => machine.host === host);
    if (found === undefined) throw new Error(`host ${host} has no machine`);
    return found;
  }
}

/** Lists the files, scripts and secrets of a machine itself, for `request`. */
export function filesOf(
  request: Pick<RequestFile, 'secret'>,
  { machineFiles, units, machineScripts, machineSecrets }: UserData,
): MachineAgentHost['files'] {
  return [
    ...[...machineFiles, ...units, ...machineScripts].map(toCopy),
    ...machineSecrets.map(({ name: to, secret }) => ({
      to,
      text: request.secret(secret),
      mode: 0o400,
    })),
  ];
}

/** Lists conditions that detect a machine that differs, after a change, a failure or a manual edit. */
export function differencesOf({ instance, instanceTraits }: RolledMachine): readonly string[] {
  const { type, keyPair, image } = instanceTraits;
  const traits = { status: 'Running', instance_type: type, key_name: keyPair, image_id: image?.id };
  return Object.entries(traits).flatMap(([name, value]) =>
    value === undefined ? [] : [`${attribute(instance, name)} != ${JSON.stringify(terraformText(value))}`],
  );
}

/** Returns the address of an attribute, for use within an expression. */
export function attribute(
  { terraformResourceType, friendlyUniqueId }: TerraformResource,
  name: string,
): string {
  return `${terraformResourceType}.${friendlyUniqueId}.${name}`;
}

/** Turns references that a provider block writes out, such as `${var.role}`, into tokens. */
export function withTokens(identity: ProviderIdentity | undefined): ProviderIdentity | undefined {
  if (identity === undefined) return undefined;
  return JSON.parse(JSON.stringify(identity), (_, value: unknown) =>
    typeof value === 'string' && hasExpression(value) ? Lazy.stringValue({ produce: () => value }) : value,
  ) as ProviderIdentity;
}
