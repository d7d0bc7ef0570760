/** Ports of the alerting services on the loopback interface. */
export interface AlertingPorts {
  readonly alertmanager: number;
  /**
   * Its page `/metrics` has `brokers_receiver_failing`, which is 1 while the last message to a `receiver` was
   * not taken, and `brokers_receiver_messages_total` by `result`.
   */
  readonly relay: number;
}

/** The ports that the scripts take without a variable. */
export const USUAL_ALERTING_PORTS: AlertingPorts = { alertmanager: 9093, relay: 9095 };
/** Leaves the usual ports to a controller of Kafka on the same machine. */
export const SHARED_ALERTING_PORTS: AlertingPorts = { alertmanager: 8881, relay: 8882 };

/** Tells the scripts of a container the ports, unless they are the usual ones. */
export function alertingVariables(ports: AlertingPorts): Readonly<Record<string, string>> {
  if (ports === USUAL_ALERTING_PORTS) return {};
  return { ALERTMANAGER_PORT: String(ports.alertmanager), RELAY_PORT: String(ports.relay) };
}
