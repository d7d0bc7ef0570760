/** Describes the services that measure a watched host. */
import { describeProgram } from '../model/hosts/components';
import { programs } from '../model/hosts/image-needs';
import { SWITCHING_USER } from '../model/hosts/server-service';
import { Command, SCRIPTS_DIRECTORY, ServiceSpec } from '../model/hosts/service';
import { sidecarService } from '../model/hosts/sidecar';
import { portVariables, SidecarPorts } from '../model/hosts/sidecar-ports';
import { tcpPort } from '../model/network/ports';

/** The software of the image that has all exporters. Its version is the minimum for the node exporter. */
export const EXPORTER = { kind: 'exporter', version: '1.11' } as const;
export const NODE_EXPORTER = 'node-exporter';
const EXPORTER_MIB = 32;

/** The parts in which exporters differ. */
export interface Exporter extends Partial<
  Pick<ServiceSpec, 'environment' | 'files' | 'scripts' | 'secrets'>
> {
  /** Ends with `-exporter`. */
  readonly name: string;
  readonly label: string;
  /** Its ports by name. The first is used for the readiness check. */
  readonly ports: Readonly<Record<string, number>>;
  /** The program and its arguments. It runs as the user `exporter`. */
  readonly command: Command;
  /** Programs that the image must have. `versions` shows the release of the first. */
  readonly programs: readonly string[];
}

/** Describes an exporter as a service. */
export function exporterService(exporter: Exporter): ServiceSpec {
  const { label, ports, command, programs: needed, scripts = [], ...more } = exporter;
  return sidecarService({
    ...more,
    software: { ...EXPORTER, label, look: 'proxy', versionIsChecked: false },
    components: needed.slice(0, 1).map((program) => describeProgram(label, program)),
    imageNeeds: { ...programs('bash', 'setpriv', ...needed), 'the user exporter': 'id exporter' },
    command: [`${SCRIPTS_DIRECTORY}/run-as`, 'exporter', ...command],
    capabilities: SWITCHING_USER,
    reservedMemoryMiB: EXPORTER_MIB,
    scripts,
    ports: Object.entries(ports).map(([name, port]) => tcpPort(name, port, 'operators')),
    ready: [`${SCRIPTS_DIRECTORY}/port-ready`, String(Object.values(ports)[0])],
  });
}

/** Describes the node exporter, which also exposes the reports of `services`. */
export function nodeExporter(services: readonly string[], ports: SidecarPorts): ServiceSpec {
  const program = `${SCRIPTS_DIRECTORY}/node-exporter`;
  const service = exporterService({
    name: NODE_EXPORTER,
    label: 'Node exporter',
    ports: { [NODE_EXPORTER]: ports.nodeExporter },
    environment: portVariables(ports, 'nodeExporter', 'reports'),
    command: [program, 'serve', ...services],
    programs: ['prometheus-node-exporter', 'socat'],
  });
  return {
    ...service,
    localPorts: [ports.reports],
    operations: { ...service.operations, atWork: [program, 'at-work'] },
  };
}
