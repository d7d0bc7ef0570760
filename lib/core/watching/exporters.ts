/** Describes the services that measure a watched host. */
import { programs } from '../model/image-needs';
import { NODE_EXPORTER_PORT } from '../model/metrics';
import { tcpPort } from '../model/ports';
import { Command, SCRIPTS_DIRECTORY, ServiceSpec } from '../model/service';
import { nodeScript } from '../node/script';

/** The software of the image that has all exporters. Its version is that of the node exporter. */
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
  readonly port: number;
  /** The program and its arguments. It runs as the user `exporter`. */
  readonly command: Command;
  /** Programs that the image must have. */
  readonly programs: readonly string[];
}

/** Describes an exporter as a service. It keeps no data, and may stop at any time. */
export function exporterService({ name, label, port, command, ...more }: Exporter): ServiceSpec {
  const { programs: needed, environment = {}, files = [], scripts = [], secrets = [] } = more;
  const ready = [`${SCRIPTS_DIRECTORY}/port-ready`, String(port)];
  return {
    name,
    software: { ...EXPORTER, label, look: 'proxy', versionIsChecked: false },
    imageNeeds: { ...programs('bash', 'setpriv', ...needed), 'the user exporter': 'id exporter' },
    command: [`${SCRIPTS_DIRECTORY}/run-as`, 'exporter', ...command],
    environment,
    capabilities: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'KILL', 'SETGID', 'SETUID'],
    volumes: [],
    healthCheck: {
      command: ready,
      intervalSeconds: 120,
      timeoutSeconds: 5,
      retries: 3,
      startPeriodSeconds: 30,
    },
    stopTimeoutSeconds: 5,
    reservedMemoryMiB: EXPORTER_MIB,
    files,
    scripts: [...['install-files', 'run-as', 'port-ready'].map(nodeScript), ...scripts],
    secrets,
    ports: [tcpPort(name, port, 'operators')],
    operations: { ready },
  };
}

/** Describes the exporter of the machine's metrics, which also offers the reports of `services`. */
export function nodeExporter(services: readonly string[]): ServiceSpec {
  const program = `${SCRIPTS_DIRECTORY}/node-exporter`;
  const service = exporterService({
    name: NODE_EXPORTER,
    label: 'Node exporter',
    port: NODE_EXPORTER_PORT,
    command: [program, 'serve', ...services],
    programs: ['prometheus-node-exporter', 'socat'],
    scripts: [nodeScript('node-exporter')],
  });
  return { ...service, operations: { ...service.operations, atWork: [program, 'at-work'] } };
}
