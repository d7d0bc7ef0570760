import { NeededImage } from '../../core/model/hosts/image-needs';
import { EngineBuildSpecs } from '../../images/installed-images';
import { AgentInput } from '../../rollout/agent/input';
import { AgentPlatform, AgentPorts, AgentPortsGroup, RemovablePlatform } from './request';
import { DeclaredNetwork } from './subnets';

/** Set by the command `replace`: the host whose containers a roll-out recreates in any case. */
export const REPLACED_HOST_VARIABLE = 'BROKERS_REPLACED_HOST';

/** The input of the Docker agent. */
export interface DockerInput extends AgentInput {
  readonly beginning?: BeginInput;
  readonly preflight?: Preflight;
  readonly platform?: RemovablePlatform;
  readonly volumes?: VolumeChange;
  /** Names of all declared groups of the platform. */
  readonly groups?: readonly string[];
  /** Names of the group's hosts in the state. */
  readonly members?: readonly string[];
  readonly ports?: AgentPorts;
  /** The published ports to remove. */
  readonly portsGroup?: AgentPortsGroup;
}

/** Input of the action `begin`. */
export interface BeginInput extends AgentPlatform {
  readonly network: string;
}

/** Input of the action `release-volumes`. */
export interface VolumeChange {
  /** The group of each volume in the state, by the volume's name. */
  readonly previous: Readonly<Record<string, string>>;
  /** Names of the volumes in the code. */
  readonly declared: readonly string[];
  /** Names of the groups in the code. */
  readonly groups: readonly string[];
}

/** What a plan needs to compare its state with the engine. */
export interface StateCheck extends RemovablePlatform {
  /** Name of the network's resource. */
  readonly network: string;
  /** Name of the resource that records the id of the engine. */
  readonly record: string;
}

/** The memory of each host of a stack on one engine, in MiB, by host name. */
export type HostMemory = Readonly<Record<string, number>>;
/** Input of the action `preflight`. */
export interface Preflight extends AgentPlatform, DeclaredNetwork, EngineBuildSpecs {
  readonly images: readonly NeededImage[];
  /** Whether a missing image is pulled. */
  readonly pulls: boolean;
  /** The folder with the build files of the package's images. */
  readonly recipes?: string;
  /** Names of the containers that will be created or already exist. */
  readonly hosts: readonly string[];
  /** The kind of software that each volume is for, by the volume's name. @default none */
  readonly volumes?: Readonly<Record<string, string>>;
  /** The memory of the hosts of all the stack's platforms on this engine. @default none */
  readonly memory?: HostMemory;
}
