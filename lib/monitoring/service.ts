import { describeProgram, PYTHON } from '../core/model/hosts/components';
import { programs, serverOf } from '../core/model/hosts/image-needs';
import { serverService } from '../core/model/hosts/server-service';
import { Command, SCRIPTS_DIRECTORY, ServiceOperations, ServiceSpec } from '../core/model/hosts/service';
import { listScripts } from '../core/node/archive';
import { CommonSettings } from '../core/server-group';
import { MONITORING } from './product';

/** Owns the data and the private files of the monitoring host. */
export const MONITORING_USER = MONITORING.kind;
export const DATA_FOLDER = `/var/lib/${MONITORING.kind}`;

/** The parts in which the services of the monitoring host differ. */
export interface MonitoringService extends Partial<
  Pick<ServiceSpec, 'environment' | 'files' | 'secrets' | 'ports' | 'localPorts'>
> {
  readonly name: string;
  readonly label: string;
  /** The program and its arguments. It runs as `MONITORING_USER`. */
  readonly command: Command;
  /** Programs that the image must have. `versions` shows the release of the first. */
  readonly programs: readonly string[];
  /** Port and path of a page that answers while it is ready, e.g. `9093/-/ready`. */
  readonly readyAt: string;
  /** Whether it keeps data in `DATA_FOLDER`. */
  readonly hasData: boolean;
  readonly reservedMemoryMiB: number;
  /** @default only `ready` */
  readonly operations?: Omit<ServiceOperations, 'ready'>;
}

/** Describes a service of the monitoring host. */
export function monitoringService(settings: CommonSettings, given: MonitoringService): ServiceSpec {
  const { name, label, hasData, files = [], secrets = [], ports = [], localPorts = [] } = given;
  const ready = [`${SCRIPTS_DIRECTORY}/port-ready`, given.readyAt];
  const service = serverService(MONITORING, settings, {
    name,
    software: { label },
    components: given.programs
      .slice(0, 1)
      .map((program) => (program === 'python3' ? PYTHON : describeProgram(label, program))),
    imageNeeds: { ...serverOf(MONITORING_USER), ...programs(...given.programs) },
    environment: { ...(hasData ? { OWN_FOLDER: DATA_FOLDER } : {}), ...given.environment },
    healthCheck: { command: ready, intervalSeconds: 120 },
    stopTimeoutSeconds: 30,
    reservedMemoryMiB: given.reservedMemoryMiB,
    ...{ files, secrets, ports, localPorts },
    scripts: listScripts('monitoring'),
    operations: { ready, ...given.operations },
  });
  return {
    ...service,
    command: [`${SCRIPTS_DIRECTORY}/run-as`, MONITORING_USER, ...given.command],
    volumes: hasData ? service.volumes : [],
  };
}
