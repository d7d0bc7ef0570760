import { DeclaredService, ServiceTexts } from '../../rollout/agent/container-service';
import { decode, take, unpack, variable } from '../../rollout/agent/environment';
import { Command } from '../../core/model/service';
import { ProviderIdentity } from './credentials';
import { DeclaredInstance } from './instance';

/** One service of a host. */
export interface MachineAgentService extends DeclaredService {
  /** Name of the folder within those of the machine, where the host has several services. */
  readonly folder?: string;
  readonly stopTimeoutSeconds: number;
}

/** One host and its machine. */
export interface MachineAgentHost {
  readonly name: string;
  readonly services: readonly MachineAgentService[];
  readonly instance: DeclaredInstance;
  /** Octal modes of the files that belong to the machine and not to a service, by path. */
  readonly files: Readonly<Record<string, string>>;
  /** Digests of its scripts by path. */
  readonly scripts: Readonly<Record<string, string>>;
}

/** Contents of `BROKERS_GROUP`. */
export interface MachineAgentGroup {
  readonly name: string;
  readonly stack: string;
  readonly region: string;
  readonly hosts: readonly MachineAgentHost[];
  readonly readyTimeoutSeconds: number;
  readonly joinedCommand?: Command;
  readonly leaveCommand?: Command;
  readonly settleCommand?: Command;
  readonly waves?: readonly (readonly string[])[];
}

/** Parts of `BROKERS_MACHINES` for one host. */
export interface PlacedMachine {
  readonly instanceId: string;
  /** How the disk of its data names itself; empty without one. */
  readonly diskSerial: string;
}

/** Files, scripts and secrets that a roll-out delivers to machines and their services. */
export interface Deliveries {
  readonly machines: Readonly<Record<string, PlacedMachine>>;
  /** Texts of scripts by digest. */
  readonly scripts: Readonly<Record<string, string>>;
  texts(host: string, service: string): ServiceTexts;
  /** Texts of the machine's own files by path, and secrets among them. */
  own(host: string): Readonly<Record<string, string>>;
  /** The user data of a machine, in Base64, where a change of its image counts. Has secrets. */
  userData(host: string): string;
}

/** Everything that the machines of a group are brought to. */
export interface MachineAgentRequest extends Deliveries {
  readonly group: MachineAgentGroup;
}

/** The group alone. @throws AgentError when the agent was not started by Terraform */
export function groupOf(variables: NodeJS.ProcessEnv): MachineAgentGroup {
  return JSON.parse(variable(variables, 'BROKERS_GROUP')) as MachineAgentGroup;
}

/** Machines by the name of their host. @throws AgentError when the agent was not started by Terraform */
export function machinesOf(variables: NodeJS.ProcessEnv): Readonly<Record<string, PlacedMachine>> {
  return JSON.parse(variable(variables, 'BROKERS_MACHINES')) as Record<string, PlacedMachine>;
}

/** The account and the role that the provider block names; undefined where it names none. */
export function identityOf(variables: NodeJS.ProcessEnv): ProviderIdentity | undefined {
  const { BROKERS_ROLE: identity = '' } = variables;
  return identity === '' ? undefined : ((JSON.parse(identity) as ProviderIdentity | null) ?? undefined);
}

/**
 * Takes the request out of `variables`, so that no process that the agent starts gets a secret.
 * @throws AgentError when the agent was not started by Terraform
 */
export function takeRequest(variables: NodeJS.ProcessEnv): MachineAgentRequest {
  const group = groupOf(variables);
  const scripts = unpack(take(variables, 'BROKERS_SCRIPTS'));
  const texts = new Map<string, ServiceTexts>();
  const own = new Map<string, Readonly<Record<string, string>>>();
  group.hosts.forEach((host, hostIndex) => {
    const secrets = decode(take(variables, `BROKERS_OWN_SECRETS_${hostIndex}`));
    own.set(host.name, { ...unpack(take(variables, `BROKERS_OWN_${hostIndex}`)), ...secrets });
    host.services.forEach((service, serviceIndex) => {
      texts.set(`${host.name}/${service.name}`, {
        files: unpack(take(variables, `BROKERS_FILES_${hostIndex}_${serviceIndex}`)),
        scripts,
        secrets: decode(take(variables, `BROKERS_SECRETS_${hostIndex}_${serviceIndex}`)),
      });
    });
  });
  const userData = new Map(
    group.hosts.map(({ name, instance }, index) => [
      name,
      instance.image === undefined ? '' : take(variables, `BROKERS_USER_DATA_${index}`),
    ]),
  );
  return {
    group,
    machines: machinesOf(variables),
    scripts,
    texts: (host, service) => texts.get(`${host}/${service}`) ?? { files: {}, scripts, secrets: {} },
    own: (host) => own.get(host) ?? {},
    userData: (host) => userData.get(host) ?? '',
  };
}

/** Names of the services of each host before the change that ends some of them. */
export function servicesBefore(variables: NodeJS.ProcessEnv): Readonly<Record<string, readonly string[]>> {
  const hosts = JSON.parse(variable(variables, 'BROKERS_MEMBERS')) as string[];
  const several = JSON.parse(variable(variables, 'BROKERS_SERVICES')) as Record<string, readonly string[]>;
  const [first] = groupOf(variables).hosts;
  const names = first?.services.map(({ name }) => name) ?? [];
  return Object.fromEntries(hosts.map((host) => [host, several[host] ?? names]));
}
