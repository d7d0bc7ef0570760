import { declaredService } from '../rollout/delivery/declared-service';
import { GroupSpec, HostSpec } from '../core/model/host';
import { ServiceSpec, SoftwareSpec, VolumeSpec } from '../core/model/service';
import { containerName } from './agent/container-name';
import { AgentGroup, AgentHost, AgentService, ContainerSettings } from './agent/request';
import { defined } from '../core/model/options';

/** Place of a group on one engine. */
export interface Placing {
  readonly network: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly engine: string | undefined;
  /** Id of the image for a software, usually a token. */
  readonly imageId: (software: SoftwareSpec) => string;
}

/** `group` as the agent gets it. Its texts and secrets go beside it. */
export function agentGroup(group: GroupSpec, placing: Placing): AgentGroup {
  const { name, readyTimeoutSeconds, joinedCommand, leaveCommand, settleCommand, rollOut } = group;
  return {
    name,
    ...defined({ engine: placing.engine }),
    network: placing.network,
    labels: placing.labels,
    hosts: group.hosts.map((host) => agentHost(host, placing)),
    readyTimeoutSeconds,
    ...defined({ joinedCommand, leaveCommand, settleCommand, waves: rollOut?.waves }),
  };
}

/** The part of `group` by which the agent takes members out and removes them. */
export function leavingGroup(
  group: GroupSpec,
  { engine, labels }: Pick<Placing, 'engine' | 'labels'>,
): Pick<AgentGroup, 'name' | 'engine' | 'labels' | 'readyTimeoutSeconds' | 'leaveCommand'> & {
  readonly hosts: readonly {
    readonly name: string;
    readonly services: readonly { readonly name: string }[];
  }[];
} {
  const { name, readyTimeoutSeconds, leaveCommand } = group;
  const hosts = group.hosts.map((host) => ({
    name: host.name,
    services: host.services.map((service) => ({ name: service.name })),
  }));
  return { name, ...defined({ engine }), labels, hosts, readyTimeoutSeconds, ...defined({ leaveCommand }) };
}

/** The hosts of `group` with the names of their containers; of several services, and of what holds their address. */
export function agentMembers(
  group: GroupSpec,
): readonly { readonly name: string; readonly containers: readonly string[] }[] {
  return group.hosts.map((host) => {
    const containers = host.services.map((service) => containerName(host, service));
    return {
      name: host.name,
      containers: host.services.length > 1 ? [host.name, ...containers] : containers,
    };
  });
}

/** The settings with which the container of `service` is made: a change of one makes it anew. */
export function containerSettings(host: HostSpec, service: ServiceSpec, imageId: string): ContainerSettings {
  const { command, environment, capabilities, healthCheck, stopTimeoutSeconds, memoryMiB, openFiles } =
    service;
  return {
    image: imageId,
    command,
    environment,
    capabilities,
    volumes: Object.fromEntries(
      service.volumes.map((volume) => [volumeName(host, service, volume), volume.mountPath]),
    ),
    healthCheck,
    stopTimeoutSeconds,
    ...defined({ memoryMiB, openFiles }),
  };
}

/** Name of a volume on the engine. */
export function volumeName(host: HostSpec, service: ServiceSpec, volume: VolumeSpec): string {
  if (volume.shared === true) return volume.name;
  return `${containerName(host, service)}-${volume.name}`;
}

function agentHost(host: HostSpec, { imageId }: Placing): AgentHost {
  return {
    name: host.name,
    address: host.address,
    services: host.services.map((service) => agentService(host, service, imageId(service.software))),
  };
}

function agentService(host: HostSpec, service: ServiceSpec, imageId: string): AgentService {
  return { ...declaredService(host, service), settings: containerSettings(host, service, imageId) };
}
