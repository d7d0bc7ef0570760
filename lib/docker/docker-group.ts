import { Network } from '@cdktf/provider-docker/lib/network';
import { Volume } from '@cdktf/provider-docker/lib/volume';
import { ITerraformDependable, Lazy, TerraformProvider } from 'cdktf';
import { Construct } from 'constructs';
import { Connections } from '../core/connections/connections';
import { ValidationError } from '../core/model/errors';
import { GroupSpec, HostSpec, hostNamed, secretsOf, serviceNamed, severalServices } from '../core/model/host';
import { ServiceSpec, SoftwareSpec } from '../core/model/service';
import { describeReference } from '../core/model/secret-reference';
import { ITopologySource, Topology, topologyDisks, topologyHost } from '../core/model/topology';
import { deliveredFiles, scriptDigests } from '../core/node/bundle';
import { fetchedSecrets } from '../core/node/secret-references';
import { IPlacedGroup } from '../core/platform';
import { dependsOn } from '../core/terraform/dependencies';
import { ForgottenResource } from '../core/terraform/forgotten-resource';
import { shownFiles } from '../core/terraform/shown-files';
import { terraformText } from '../core/terraform/text';
import { TerraformData } from '../core/terraform/terraform-data';
import { containerName, starterName, unfinishedName } from './agent/container-name';
import { agentGroup, agentMembers, containerSettings, leavingGroup, volumeName } from './agent-request';
import { AgentVariables } from './agent-variables';
import { EngineContainers } from './engine-containers';
import { SecretConditions } from '../rollout/delivery/secret-conditions';
import { SecretExpressions } from '../rollout/delivery/secret-expressions';

/** Parts of its platform that a `DockerGroup` needs. */
export interface DockerGroupProps {
  readonly spec: () => GroupSpec;
  readonly after: readonly ITerraformDependable[];
  readonly network: Network;
  /** By its own name, `network` need not be there for what asks for it. */
  readonly networkName: string;
  /** Names of all groups of the platform. */
  readonly groups: () => readonly string[];
  /** Id of the state, a token. */
  readonly state: string;
  /** Comes before anything is made. */
  readonly preflight: ITerraformDependable;
  /** Comes before containers and after volumes. */
  readonly declaredGroups: TerraformData;
  /** Removes all containers in the end. Comes before containers and after volumes. */
  readonly containerRemoval: TerraformData;
  /** The network in a `Topology`. */
  readonly area: string;
  readonly provider: TerraformProvider;
  readonly engineContainers: EngineContainers;
  /** Tell to whom what is on an engine belongs. */
  readonly labels: Readonly<Record<string, string>>;
  readonly engine?: string;
  /** The shell command that runs `action` of the agent. */
  readonly agentCommand: (action: string) => string;
  /** Id of the image for a software, a token. */
  readonly imageId: (software: SoftwareSpec) => string;
}

/** A service of a host, with what Terraform has of it. */
interface Placed {
  readonly host: string;
  readonly service: string;
  readonly files: TerraformData;
  readonly secrets: TerraformData;
}

/**
 * The containers of one group. The agent makes them and changes them, host by host, since Terraform replaces all at once what
 * it can't change; what it has of each is in the diff as text.
 */
export class DockerGroup extends Construct implements IPlacedGroup, ITopologySource {
  public readonly ready: ITerraformDependable;
  /** A Docker network has no firewall. */
  public readonly connections = new Connections([]);
  private readonly volumes = new Map<string, Volume>();
  private readonly secrets = new SecretExpressions();

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: DockerGroupProps,
  ) {
    super(scope, id);
    const { hosts } = props.spec();
    const [unreachable] = unreachableSecrets(hosts);
    if (unreachable !== undefined) throw new ValidationError(this, unreachable);
    // Users may be added until the stack is synthesised.
    this.node.addValidation({ validate: () => unreachableSecrets(this.props.spec().hosts) });
    // Terraform made the containers for a former version of this library. The roll-out makes them anew, one after the other.
    for (const { name, services } of hosts)
      if (services.length === 1) new ForgottenResource(this, name, 'docker_container');
    const placed = hosts.flatMap((host) => host.services.map((service) => this.createTexts(host, service)));
    const variables = this.variables(placed);
    const firstStart = this.createFirstStart(variables);
    const containers = this.createContainers(variables);
    const members = this.createMembers(variables, hosts, containers);
    const rollOut = this.createRollOut(variables, placed, firstStart, [containers, members]);
    new SecretConditions(this, 'secret-conditions', rollOut, () => secretsOf(this.props.spec().hosts));
    this.ready = rollOut;
  }

  public describeTopology(): Partial<Topology> {
    const { spec, area } = this.props;
    const { name, hosts } = spec();
    return {
      hosts: hosts.map((host) =>
        topologyHost(host, {
          group: { id: this.node.path, name },
          area,
          disks: topologyDisks(host, ({ shared }) => (shared === true ? 'shared volume' : 'volume')),
        }),
      ),
    };
  }

  /** Settings and files that a service is made from, as text in the diff, and a digest of its secrets, which the diff does not show. */
  private createTexts(host: HostSpec, service: ServiceSpec): Placed {
    const id = containerName(host, service);
    for (const volume of service.volumes) this.volume(volumeName(host, service, volume));
    // Made here: at synth it is too late for one more resource.
    const imageId = this.props.imageId(service.software);
    const now = (): readonly [HostSpec, ServiceSpec] => {
      const current = hostNamed(this.props.spec(), host.name);
      return [current, serviceNamed(current, service.name)];
    };
    const secrets = new TerraformData(this, `${id}-secrets`, {
      triggersReplace: Lazy.stringValue({
        produce: () => this.secrets.digest(now()[1].secrets),
      }),
    });
    const files = new TerraformData(this, `${id}-files`, {
      triggersReplace: Lazy.anyValue({
        produce: () => {
          const [current, declared] = now();
          return {
            container: escaped(containerSettings(current, declared, imageId)),
            files: shownFiles(deliveredFiles(current, declared)),
            scripts: scriptDigests(declared),
          };
        },
      }),
    });
    return { host: host.name, service: service.name, files, secrets };
  }

  /**
   * Makes the containers of a first deploy as soon as the engine has the network, which the provider tells 2 s later, and those of
   * groups that wait for others beside them. Never again: what is missing later is made by the roll-out.
   */
  private createFirstStart(variables: AgentVariables): TerraformData {
    const { agentCommand, containerRemoval, groups, state } = this.props;
    return new TerraformData(this, 'first-start', {
      dependsOn: [...this.volumes.values(), containerRemoval],
      provisioners: [
        {
          type: 'local-exec',
          command: agentCommand('first-start'),
          environment: variables.all({
            BROKERS_DECLARED: Lazy.stringValue({ produce: () => JSON.stringify(groups()) }),
            BROKERS_STATE: state,
          }),
        },
      ],
    });
  }

  /** Exists while the containers do: its end removes them, and so does that of the network, before that goes. */
  private createContainers(variables: AgentVariables): TerraformData {
    const { network, agentCommand, declaredGroups, containerRemoval, state } = this.props;
    return new TerraformData(this, 'containers', {
      input: state,
      triggersReplace: { network: network.id },
      dependsOn: [...this.volumes.values(), declaredGroups, containerRemoval],
      provisioners: [
        {
          type: 'local-exec',
          when: 'destroy',
          command: agentCommand('remove'),
          environment: variables.members(OWN_STATE),
        },
      ],
    });
  }

  /**
   * Is replaced when hosts come or go: takes those that are no longer declared out of the group, while they still run. The same for
   * services of a host with several. It makes nothing, so that no failure leaves it tainted, in which case Terraform would skip that.
   */
  private createMembers(
    variables: AgentVariables,
    hosts: readonly HostSpec[],
    containers: TerraformData,
  ): TerraformData {
    return new TerraformData(this, 'members', {
      input: this.props.state,
      triggersReplace: {
        hosts: hosts.map(({ name }) => name),
        ...severalServices(hosts),
      },
      dependsOn: [containers],
      provisioners: [
        {
          type: 'local-exec',
          when: 'destroy',
          command: this.props.agentCommand('leave'),
          // Only `self` and literals may stand here: `self` has the hosts so far, the literal those that stay.
          environment: variables.members({
            BROKERS_MEMBERS: '${jsonencode(self.triggers_replace.hosts)}',
            ...OWN_STATE,
          }),
        },
      ],
    });
  }

  /**
   * Brings the containers to what is declared, and exists while the group serves. It keeps the ids of what it follows, so that the
   * next deploy finishes one that was killed between a change of those and the roll-out: `replace_triggered_by` forgets that. One
   * that was killed in the roll-out has left a mark on the engine.
   */
  private createRollOut(
    variables: AgentVariables,
    placed: readonly Placed[],
    firstStart: TerraformData,
    steps: readonly TerraformData[],
  ): TerraformData {
    const { after, agentCommand, engineContainers } = this.props;
    const texts = placed.flatMap(({ files, secrets }) => [files, secrets]);
    const ids = [...texts, ...steps].map(({ address }) => `${address}.id`);
    return new TerraformData(this, 'roll-out', {
      triggersReplace: {
        follows: `\${sha256(join(" ", [${ids.join(', ')}]))}`,
        containers: Lazy.stringValue({
          produce: () =>
            engineContainers.triggerWhileMissing(
              containersOf(this.props.spec()),
              unfinishedName(this.props.spec().name),
            ),
        }),
      },
      dependsOn: [...texts, firstStart, ...steps, ...dependsOn(this, after)],
      provisioners: [{ type: 'local-exec', command: agentCommand('roll-out'), environment: variables.all() }],
    });
  }

  /** The volume `name`, made for the first host that asks. */
  private volume(name: string): Volume {
    const { provider, labels, preflight, declaredGroups, containerRemoval } = this.props;
    const made = this.volumes.get(name);
    if (made !== undefined) return made;
    const volume = new Volume(this, name, {
      name,
      provider,
      labels: resourceLabels(labels),
      dependsOn: [preflight],
    });
    this.volumes.set(name, volume);
    declaredGroups.addDependency(volume);
    containerRemoval.addDependency(volume);
    return volume;
  }

  private variables(placed: readonly Placed[]): AgentVariables {
    const { spec, networkName, labels, engine, imageId } = this.props;
    return new AgentVariables({
      spec,
      group: (now) => agentGroup(now, { network: networkName, labels, engine, imageId }),
      members: (now) => leavingGroup(now, { engine, labels }),
      texts: (host, service) =>
        placed.find((each) => each.host === host && each.service === service)?.files.address ?? '',
      secrets: this.secrets,
    });
  }
}

/** Names of all containers that a group has while it is at work. */
function containersOf(group: GroupSpec): readonly string[] {
  const several = group.hosts.some(({ services }) => services.length > 1);
  const members = agentMembers(group).flatMap(({ containers }) => containers);
  return several ? [...members, starterName(group.name)] : members;
}

/** Tells the end of a resource whose `input` is the id of the state from which it was made; a former version left that out. */
export const OWN_STATE = { BROKERS_STATE: '${self.input == null ? "" : self.input}' };

/** `labels` as the provider wants them of a resource. */
export function resourceLabels(labels: DockerGroupProps['labels']): { label: string; value: string }[] {
  return Object.entries(labels).map(([label, value]) => ({ label, value }));
}

/** `value` with all of its texts as Terraform has to read them. */
function escaped(value: unknown): unknown {
  if (typeof value === 'string') return terraformText(value);
  if (Array.isArray(value)) return value.map(escaped);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [terraformText(name), escaped(each)]),
  );
}

/** Problems with the secrets of `hosts`: a container has no RAM role to fetch one with. */
function unreachableSecrets(hosts: readonly HostSpec[]): string[] {
  return hosts.flatMap((host) =>
    host.services.flatMap(({ secrets }) =>
      fetchedSecrets(secrets).map(
        (secret) =>
          `secrets must have a value in a container, got ${describeReference(secret)} as ${secret.file} of ${host.name}, ` +
          'which only an ECS node can fetch: use Secret.generate, Secret.fromVariable or Secret.of',
      ),
    ),
  );
}
