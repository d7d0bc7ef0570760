/** Ports of the services that `watch` and a `Backup` add to each host. */
export interface SidecarPorts {
  /** Offers the machine's metrics, and the reports of the host's services. */
  readonly nodeExporter: number;
  /** Takes those reports on the loopback interface. */
  readonly reports: number;
  /** Takes the calls of a server's courier on the loopback interface. */
  readonly keeper: number;
}

/** Numbers the ports of a group. @param first by default that of a host with an address of its own */
export function sidecarPorts(first = 9100): SidecarPorts {
  return { nodeExporter: first, reports: first + 1, keeper: first + 2 };
}

/** The ports that the scripts take without a variable. */
export const USUAL_SIDECAR_PORTS = sidecarPorts();

const VARIABLES: Readonly<Record<keyof SidecarPorts, string>> = {
  nodeExporter: 'BROKERS_EXPORTER_PORT',
  reports: 'BROKERS_REPORTS_PORT',
  keeper: 'BROKERS_KEEPER_PORT',
};

/** Tells the scripts of a container those of the ports `names` that are not the usual ones. */
export function portVariables(
  ports: SidecarPorts,
  ...names: readonly (keyof SidecarPorts)[]
): Readonly<Record<string, string>> {
  const moved = names.filter((name) => ports[name] !== USUAL_SIDECAR_PORTS[name]);
  return Object.fromEntries(moved.map((name) => [VARIABLES[name], String(ports[name])]));
}
