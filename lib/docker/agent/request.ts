import { DeclaredService } from '../../rollout/agent/container-service';
import { decode, take, unpack, variable } from '../../rollout/agent/environment';
import { Command, ServiceSpec } from '../../core/model/service';

/** The settings with which a container is made: a change of one makes it anew. */
export interface ContainerSettings extends Pick<
  ServiceSpec,
  | 'command'
  | 'environment'
  | 'capabilities'
  | 'healthCheck'
  | 'stopTimeoutSeconds'
  | 'memoryMiB'
  | 'openFiles'
> {
  /** Id of the image. */
  readonly image: string;
  /** Paths in the container by the name of the volume. */
  readonly volumes: Readonly<Record<string, string>>;
}

/** One service of a host. */
export interface AgentService extends DeclaredService {
  readonly settings: ContainerSettings;
}

/** One host. */
export interface AgentHost {
  readonly name: string;
  readonly address: string;
  readonly services: readonly AgentService[];
}

/** Contents of `BROKERS_GROUP`. */
export interface AgentGroup {
  readonly name: string;
  /** Address of the engine as in `DOCKER_HOST`. */
  readonly engine?: string;
  readonly network: string;
  /** On every container of the group. */
  readonly labels: Readonly<Record<string, string>>;
  readonly hosts: readonly AgentHost[];
  readonly readyTimeoutSeconds: number;
  readonly joinedCommand?: Command;
  readonly leaveCommand?: Command;
  readonly settleCommand?: Command;
  readonly waves?: readonly (readonly string[])[];
}

/** Contents of `BROKERS_PLATFORM`. */
export type AgentPlatform = Pick<AgentGroup, 'engine' | 'labels'>;

/** Contents of `BROKERS_GROUPS`: the groups of one platform. */
export interface AgentGroups extends AgentPlatform {
  /** Names of those that are declared. */
  readonly groups: readonly string[];
}

/** Everything that the containers of a group are made from and asked with. */
export interface AgentRequest {
  readonly group: AgentGroup;
  /** Texts of scripts by digest. */
  readonly scripts: Readonly<Record<string, string>>;
  /** Texts of the files of a service of a host, by path. */
  files(host: string, service: string): Readonly<Record<string, string>>;
  /** Values of the secrets of a service of a host, by name. Never to be printed. */
  secrets(host: string, service: string): Readonly<Record<string, string>>;
}

/**
 * Takes the request out of `variables`, so that no process that the agent starts gets a secret.
 * @throws AgentError when the agent was not started by Terraform
 */
export function takeRequest(variables: NodeJS.ProcessEnv): AgentRequest {
  const files = new Map<string, Readonly<Record<string, string>>>();
  const secrets = new Map<string, Readonly<Record<string, string>>>();
  const group = groupOf(variables);
  group.hosts.forEach((host, hostIndex) => {
    host.services.forEach((service, serviceIndex) => {
      const key = keyOf(host.name, service.name);
      files.set(key, unpack(take(variables, `BROKERS_FILES_${hostIndex}_${serviceIndex}`)));
      secrets.set(key, decode(take(variables, `BROKERS_SECRETS_${hostIndex}_${serviceIndex}`)));
    });
  });
  const scripts = unpack(take(variables, 'BROKERS_SCRIPTS'));
  return {
    group,
    scripts,
    files: (host, service) => files.get(keyOf(host, service)) ?? {},
    secrets: (host, service) => secrets.get(keyOf(host, service)) ?? {},
  };
}

/** The group alone. @throws AgentError when the agent was not started by Terraform */
export function groupOf(variables: NodeJS.ProcessEnv): AgentGroup {
  return JSON.parse(variable(variables, 'BROKERS_GROUP')) as AgentGroup;
}

/** Names of all groups of the platform. @throws AgentError when the agent was not started by Terraform */
export function declaredGroups(variables: NodeJS.ProcessEnv): readonly string[] {
  return JSON.parse(variable(variables, 'BROKERS_DECLARED')) as string[];
}

/** Id of the state that is applied; empty where a former version of this library has written it. */
export function stateOf(variables: NodeJS.ProcessEnv): string {
  return variables['BROKERS_STATE'] ?? '';
}

function keyOf(host: string, service: string): string {
  return `${host}/${service}`;
}
