import { DeclaredGroup } from '../../rollout/agent/request';

/** Contents of `BROKERS_PLATFORM`. */
export interface AgentPlatform {
  /** Address of the engine as in `DOCKER_HOST`. */
  readonly engine?: string;
  /** Labels of everything that belongs to the platform. */
  readonly labels: Readonly<Record<string, string>>;
}

/** Contents of `BROKERS_GROUPS`. */
export interface AgentGroups extends AgentPlatform {
  /** Names of all declared groups of the platform. */
  readonly groups: readonly string[];
}

/** The request of a group on Docker. */
export interface AgentGroup extends DeclaredGroup, AgentPlatform {
  readonly network: string;
  /** Text of the script that every container starts with. */
  readonly unpack: string;
}
