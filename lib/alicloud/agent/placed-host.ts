import { RollOutIo } from '../../rollout/rules/control';
import { pause } from '../../rollout/agent/engine';
import { ContainerHost } from '../../rollout/agent/group-control';
import { IEcsApi } from './ecs-api';
import { awaitFirstBoot } from './first-boot';
import { Instance } from './instance';
import { Machine } from './machine';
import { MachineHost } from './machine-host';
import { MachineService } from './machine-service';
import { Deliveries, MachineAgentHost } from './request';

export const IO: RollOutIo = {
  print: (line) => {
    console.log(line);
  },
  now: () => Date.now(),
  pause,
};

/** A host on its machine, as the rules of the roll-out see it. */
export function placedHost(
  api: IEcsApi,
  request: Deliveries,
  host: MachineAgentHost,
  machine: Machine,
): ContainerHost {
  const instance = new Instance(api, machine.instanceId);
  const boot = (): Promise<void> => awaitFirstBoot(machine, request.scripts['first-boot'] ?? '', IO);
  const placed = new MachineHost(machine, instance, host, request, boot);
  return {
    name: host.name,
    services: host.services.map((service) => new MachineService(placed, request, host, service)),
  };
}
