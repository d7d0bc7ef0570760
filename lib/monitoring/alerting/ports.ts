/** Ports of the alerting services on the loopback interface. */
export interface AlertingPorts {
  readonly alertmanager: number;
  /**
   * Its page `/metrics` has `brokers_receiver_failing`, which is 1 while the last message to a `receiver` was
   * not accepted, and `brokers_receiver_messages_total` by `result`.
   */
  readonly relay: number;
}

/** The ports that the scripts use by default. */
export const USUAL_ALERTING_PORTS: AlertingPorts = { alertmanager: 9093, relay: 9095 };
/** Leaves the usual ports to a controller of Kafka on the same machine. */
export const SHARED_ALERTING_PORTS: AlertingPorts = { alertmanager: 8881, relay: 8882 };

/** Passes the ports to a container's scripts, unless they are the defaults. */
export function alertingVariables(ports: AlertingPorts): Readonly<Record<string, string>> {
  if (ports === USUAL_ALERTING_PORTS) return {};
  return { ALERTMANAGER_PORT: String(ports.alertmanager), RELAY_PORT: String(ports.relay) };
}
