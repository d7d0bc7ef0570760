import { EcsDiskAttachment } from '@cdktf/provider-alicloud/lib/ecs-disk-attachment';
import { Instance } from '@cdktf/provider-alicloud/lib/instance';
import { ITerraformDependable, Lazy, TerraformResource, TerraformStack, Token } from 'cdktf';
import { Construct } from 'constructs';
import { declaredService, scriptTexts, secretsWithValue } from '../rollout/delivery/declared-service';
import { packedFiles } from '../rollout/delivery/packed-files';
import { SecretExpressions } from '../rollout/delivery/secret-expressions';
import { GroupSpec, HostSpec, severalServices } from '../core/model/host';
import { keepingLast } from '../core/model/last-answer';
import { defined } from '../core/model/options';
import { NamedSecret } from '../core/model/secret';
import { deliveredFiles, digestOf } from '../core/node/bundle';
import { nodeScript } from '../core/node/script';
import { dependsOn } from '../core/terraform/dependencies';
import { TerraformData } from '../core/terraform/terraform-data';
import { terraformLiteral, terraformText } from '../core/terraform/text';
import { ProviderIdentity } from './agent/credentials';
import { providerIdentity } from './provider-identity';
import { DeclaredInstance } from './agent/instance';
import { MachineAgentGroup, MachineAgentHost, PlacedMachine } from './agent/request';
import { UNFINISHED_TAG } from './agent/unfinished';
import { MachineMemberships } from './machine-memberships';
import { ServicePlace } from './service-place';
import { UserData } from './user-data';

/** No secret by name, as the agent takes it apart. */
const NO_SECRETS = Buffer.from('{}').toString('base64');

/** The machine of a host as Terraform has it. */
export interface RolledMachine {
  readonly host: string;
  readonly instance: Instance;
  /** How the disk of its data names itself, a token; none for a host without volumes. */
  readonly diskSerial?: string;
  readonly diskAttachment?: EcsDiskAttachment;
  readonly userData: UserData;
  /** Has the texts of all files of the machine and its services. */
  readonly files: TerraformData;
  /** What the instance is to become. */
  readonly instanceTraits: DeclaredInstance;
}

/** Settings of a `MachineRollOut`. */
export interface MachineRollOutProps {
  readonly spec: () => GroupSpec;
  readonly machines: readonly RolledMachine[];
  /** Names that hosts of the group have or may have had. */
  readonly possibleHosts: readonly string[];
  /** Id of the security group that all of them are in. */
  readonly firewall: string;
  /** Disks, addresses and roles of the machines. */
  readonly members: readonly ITerraformDependable[];
  /** What the hosts are to come after. */
  readonly after: readonly ITerraformDependable[];
  readonly region: string;
  /** The shell command that runs `action` of the agent. */
  readonly agentCommand: (action: string) => string;
}

/**
 * Brings the machines of a group to what is declared, host by host, and exists while the group serves. The agent reaches them by Cloud
 * Assistant, with what their files and secrets have become; Terraform itself would stop all of them for that.
 */
export class MachineRollOut extends Construct {
  public readonly ready: TerraformData;
  private readonly secrets = new SecretExpressions();
  private readonly variablesOf = keepingLast((spec: GroupSpec) => this.workOut(spec));

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: MachineRollOutProps,
  ) {
    super(scope, id);
    const { machines, members, after, agentCommand } = props;
    const digest = new TerraformData(this, 'secrets', {
      triggersReplace: Lazy.stringValue({ produce: () => this.digest() }),
    });
    const memberships = new MachineMemberships(this, 'machines', {
      ...props,
      role: () => this.role(),
    });
    const hosts = this.createHosts([...members, ...memberships.all]);
    const texts = [...machines.map(({ files }) => files), digest, hosts];
    const follows = [
      ...texts.map(({ address }) => `${address}.id`),
      // One that was replaced, or whose disk was.
      ...machines.flatMap(({ instance, diskAttachment }) =>
        [instance, ...(diskAttachment === undefined ? [] : [diskAttachment])].map((each) =>
          attribute(each, 'id'),
        ),
      ),
    ];
    this.ready = new TerraformData(this, 'hosts-serve', {
      triggersReplace: {
        follows: `\${sha256(join(" ", [${follows.join(', ')}]))}`,
        machines: this.triggerWhileUnfinished(),
      },
      dependsOn: dependsOn(this, [...texts, ...members, ...after]),
      provisioners: [
        { type: 'local-exec', command: agentCommand('roll-out'), environment: this.variables() },
      ],
    });
  }

  /**
   * Is replaced when hosts come or go: takes those that are no longer declared out of the group, while they still run, and before
   * Terraform deletes their machines. The same for services of a host with several. It makes nothing, so that no failure leaves it
   * tainted, in which case Terraform would skip that.
   */
  private createHosts(after: readonly ITerraformDependable[]): TerraformData {
    const { spec, machines, region, agentCommand } = this.props;
    const group = (): object => {
      const { name, hosts, leaveCommand, readyTimeoutSeconds } = spec();
      const services = (host: HostSpec): object[] => host.services.map((service) => ({ name: service.name }));
      const named = hosts.map((host) => ({ name: host.name, services: services(host) }));
      return { name, region, hosts: named, readyTimeoutSeconds, ...defined({ leaveCommand }) };
    };
    return new TerraformData(this, 'hosts', {
      triggersReplace: {
        hosts: machines.map(({ host }) => host),
        ...severalServices(spec().hosts),
      },
      // The end of a resource knows no others: what it needs of them is kept here.
      input: Lazy.anyValue({
        produce: () => ({ machines: this.placed(), ...defined({ role: this.role() }) }),
      }),
      dependsOn: dependsOn(this, after),
      provisioners: [
        {
          type: 'local-exec',
          when: 'destroy',
          command: agentCommand('leave'),
          environment: {
            BROKERS_GROUP: Lazy.stringValue({ produce: () => terraformText(JSON.stringify(group())) }),
            BROKERS_MEMBERS: '${jsonencode(self.triggers_replace.hosts)}',
            BROKERS_SERVICES: '${jsonencode(try(self.triggers_replace.services, {}))}',
            BROKERS_MACHINES: '${jsonencode(try(self.input.machines, {}))}',
            BROKERS_ROLE: '${jsonencode(try(self.input.role, null))}',
          },
        },
      ],
    });
  }

  /** Asked at synth: which provider makes the machines is known only then. */
  private role(): ProviderIdentity | undefined {
    const [first] = this.props.machines;
    return first === undefined ? undefined : providerIdentity(first.instance);
  }

  private placed(): Readonly<Record<string, PlacedMachine>> {
    return Object.fromEntries(
      this.props.machines.map(({ host, instance, diskSerial = '' }) => [
        host,
        { instanceId: instance.id, diskSerial },
      ]),
    );
  }

  /**
   * Text that is one and the same in every plan that finds the machines as declared and none with the mark of a roll-out which was
   * killed, and not known in any other: what it triggers happens then, and the next plan finds nothing to do.
   */
  private triggerWhileUnfinished(): string {
    const { machines } = this.props;
    const tags = machines.map(({ instance }) => attribute(instance, 'tags'));
    const marked = `anytrue([for each in [${tags.join(', ')}] : each != null && contains(keys(coalesce(each, {})), "${UNFINISHED_TAG}")])`;
    const differing = machines.flatMap(differencesOf);
    // Nobody knows the time of an apply when it is planned.
    return `\${${[marked, ...differing].join(' || ')} ? (timestamp() == "" ? "" : "serve") : "serve"}`;
  }

  private variables(): Record<string, string> {
    return Token.asStringMap(Lazy.anyValue({ produce: () => this.variablesOf(this.props.spec()) }));
  }

  private workOut(spec: GroupSpec): Record<string, string> {
    const { machines } = this.props;
    const own = machines.flatMap(({ userData }) => userData.machineScripts);
    const scripts = {
      ...scriptTexts(spec.hosts.flatMap(({ services }) => services)),
      ...Object.fromEntries(own.map(({ text }) => [digestOf(text), text])),
      'first-boot': nodeScript('host-first-boot').text,
      update: nodeScript('host-update').text,
    };
    const role = this.role();
    return {
      BROKERS_GROUP: terraformText(JSON.stringify(this.group(spec))),
      BROKERS_MACHINES: JSON.stringify(this.placed()),
      ...(role === undefined ? {} : { BROKERS_ROLE: JSON.stringify(role) }),
      BROKERS_SCRIPTS: `\${base64gzip(${terraformLiteral(JSON.stringify(scripts))})}`,
      ...Object.fromEntries(spec.hosts.flatMap((host, index) => this.textsOf(host, index))),
    };
  }

  /** Variables with the texts of one host. */
  private textsOf(host: HostSpec, index: number): [string, string][] {
    const { files, userData, instanceTraits } = this.machine(host.name);
    const shown = `${files.address}.triggers_replace.files`;
    const paths = JSON.stringify(userData.machineFiles.map(({ path }) => path));
    const several = host.services.length > 1;
    return [
      [
        `BROKERS_OWN_${index}`,
        `\${base64gzip(jsonencode({ for path in ${paths} : path => ${shown}[path] }))}`,
      ],
      ...(instanceTraits.image === undefined
        ? []
        : [[`BROKERS_USER_DATA_${index}`, userData.shownBase64] as [string, string]]),
      [`BROKERS_OWN_SECRETS_${index}`, this.packed(userData.machineSecrets)],
      ...host.services.flatMap((service, place): [string, string][] => {
        const within = several ? `${shown}[${JSON.stringify(service.name)}]` : shown;
        return [
          [`BROKERS_FILES_${index}_${place}`, packedFiles(host.name, deliveredFiles(host, service), within)],
          [`BROKERS_SECRETS_${index}_${place}`, this.packed(secretsWithValue(service))],
        ];
      }),
    ];
  }

  private group(spec: GroupSpec): MachineAgentGroup {
    const { name, readyTimeoutSeconds, joinedCommand, leaveCommand, settleCommand, rollOut } = spec;
    return {
      name,
      stack: TerraformStack.of(this).node.id,
      region: this.props.region,
      hosts: spec.hosts.map((host) => this.hostOf(host)),
      readyTimeoutSeconds,
      ...defined({ joinedCommand, leaveCommand, settleCommand, waves: rollOut?.waves }),
    };
  }

  private hostOf(host: HostSpec): MachineAgentHost {
    const { userData, instanceTraits: instance } = this.machine(host.name);
    const secrets = userData.machineSecrets.map(({ name }) => [name, '0400']);
    return {
      name: host.name,
      instance,
      services: ServicePlace.allOn(host).map(({ service, folder }) => ({
        ...declaredService(host, service),
        ...defined({ folder }),
        stopTimeoutSeconds: service.stopTimeoutSeconds,
      })),
      files: Object.fromEntries([
        ...userData.machineFiles.map(({ path, permissions }) => [path, permissions]),
        ...secrets,
      ]) as Record<string, string>,
      scripts: Object.fromEntries(userData.machineScripts.map(({ path, text }) => [path, digestOf(text)])),
    };
  }

  /** Differs whenever the value of a secret does; no diff shows it. */
  private digest(): string {
    const { spec, machines } = this.props;
    const services = spec().hosts.flatMap((host) => host.services);
    const all = [
      ...services.flatMap(secretsWithValue),
      ...machines.flatMap(({ userData }) => userData.machineSecrets),
    ];
    const distinct = all.filter(
      ({ secret }, index) => all.findIndex((other) => other.secret === secret) === index,
    );
    return distinct.length === 0 ? '' : this.secrets.digest(distinct);
  }

  private packed(secrets: readonly NamedSecret[]): string {
    return secrets.length === 0 ? NO_SECRETS : this.secrets.packed(secrets);
  }

  private machine(host: string): RolledMachine {
    const found = this.props.machines.find((machine) => machine.host === host);
    if (found === undefined) throw new Error(`host ${host} has no machine`);
    return found;
  }
}

/** Conditions under which a machine is not what it is to be: by a change, a failure half-way, or by hand. */
function differencesOf({ instance, instanceTraits }: RolledMachine): readonly string[] {
  const { type, keyPair, image } = instanceTraits;
  const traits = { status: 'Running', instance_type: type, key_name: keyPair, image_id: image?.id };
  return Object.entries(traits).flatMap(([name, value]) =>
    value === undefined ? [] : [`${attribute(instance, name)} != ${JSON.stringify(terraformText(value))}`],
  );
}

/** An attribute, to stand within an expression. */
function attribute({ terraformResourceType, friendlyUniqueId }: TerraformResource, name: string): string {
  return `${terraformResourceType}.${friendlyUniqueId}.${name}`;
}
