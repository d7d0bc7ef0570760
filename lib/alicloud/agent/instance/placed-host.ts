import { DedicatedMachineHost } from '../../../machine/agent/dedicated-machine-host';
import { DiskAge } from '../../../machine/agent/disk-age';
import { IMachine } from '../../../machine/agent/machine';
import { MachineService } from '../../../machine/agent/machine-service';
import { ContainerHost } from '../../../rollout/agent/group-control';
import { IO } from '../../../rollout/agent/process/console';
import { ReadyTimeout } from '../../../rollout/agent/service/ready-timeout';
import { IEcsApi } from '../api/ecs-api';
import { assertSourcesKept } from '../images/image-checks';
import { MachineAgentGroup, MachineAgentHost } from '../request';
import { awaitFirstBoot } from './first-boot';
import { Instance } from './instance';
import { Machine } from './machine';

/**
 * Adapts a host and its machine to the interface of the roll-out rules.
 * @param transport runs the commands of its services
 */
export function placedHost(
  api: IEcsApi,
  { scripts, imageChecks, readyTimeoutSeconds }: MachineAgentGroup,
  host: MachineAgentHost,
  machine: Machine,
  transport: IMachine = machine,
): ContainerHost & { readonly disk: DiskAge } {
  const instance = new Instance(api, machine.instanceId);
  const hardware = {
    listDifferences: () => instance.listDifferences(host.instance),
    findNextMemoryMiB: () => instance.findNextMemoryMiB(host.instance),
    renew: async () => {
      await instance.renew(host.instance, host.userData);
      await awaitFirstBoot(machine, scripts.firstBoot, IO);
    },
  };
  const placed = new DedicatedMachineHost(
    transport,
    hardware,
    host,
    scripts.update,
    () => assertSourcesKept(imageChecks, [machine]),
    new ReadyTimeout(readyTimeoutSeconds),
  );
  return {
    name: host.name,
    disk: new DiskAge(placed),
    services: host.services.map((service) => new MachineService(placed, service)),
  };
}
