import { ContainerHost } from '../../rollout/agent/group-control';
import { IEcsApi } from './ecs-api';
import { awaitFirstBoot } from './first-boot';
import { Instance } from './instance';
import { Machine } from './machine';
import { MachineHost } from './machine-host';
import { MachineService } from './machine-service';
import { MachineAgentGroup, MachineAgentHost } from './request';
import { IO } from '../../rollout/agent/console';

/** Presents a host and its machine to the rules of the roll-out. */
export function placedHost(
  api: IEcsApi,
  { scripts }: MachineAgentGroup,
  host: MachineAgentHost,
  machine: Machine,
): ContainerHost {
  const instance = new Instance(api, machine.instanceId);
  const boot = (): Promise<void> => awaitFirstBoot(machine, scripts.firstBoot, IO);
  const placed = new MachineHost(machine, instance, host, scripts.update, boot);
  return {
    name: host.name,
    services: host.services.map((service) => new MachineService(placed, service)),
  };
}
