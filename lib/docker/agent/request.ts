import { EngineName } from '../../rollout/agent/engine/docker-command';
import { DeclaredGroup, DeclaredHost, DeclaredService } from '../../rollout/agent/request';

/** Identifies a platform on its engine. */
export interface AgentPlatform extends EngineName {
  /** Labels of everything that belongs to the platform. */
  readonly labels: Readonly<Record<string, string>>;
}

/** A platform with its `removalPolicy`. */
export interface RemovablePlatform extends AgentPlatform {
  readonly deletesData: boolean;
}

/** A platform and its groups. */
export interface AgentGroups extends AgentPlatform {
  /** Names of all declared groups of the platform. */
  readonly groups: readonly string[];
}

/** A service on Docker. */
export interface AgentService extends DeclaredService {
  /** A plan does not know the image's id, which the settings have. @default it is unknown too */
  readonly imageName?: string;
}

/** A host on Docker. */
export interface AgentHost extends DeclaredHost {
  readonly services: readonly AgentService[];
}

/** The request of a group on Docker. */
export interface AgentGroup extends DeclaredGroup<AgentHost>, AgentPlatform {
  readonly network: string;
  /** Text of the script that every container starts with. */
  readonly unpack: string;
}

/** The containers of a platform's published ports. */
export interface AgentPortsGroup extends AgentPlatform {
  /** The group in their labels. */
  readonly name: string;
}

/** The published ports of a platform. */
export interface AgentPorts extends AgentPortsGroup {
  readonly network: string;
  readonly subnet: string;
  /** Addresses that no forwarder may have. */
  readonly reserved: readonly string[];
  readonly forwarders: readonly AgentForwarder[];
  /** The names of the forwarders that servers advertise to their clients. */
  readonly advertised: readonly string[];
}

/** The container that holds one published port. */
export interface AgentForwarder {
  readonly name: string;
  /** Names the port in a message, e.g. `amqp of front`. */
  readonly title: string;
  /** The port of the machine, after its address if it has only one. */
  readonly at: string;
  /** The number in `at`. */
  readonly port: number;
  /** The port that HAProxy listens on. */
  readonly innerPort: number;
  readonly image: string;
  /** Text of `haproxy.cfg`. */
  readonly config: string;
}
