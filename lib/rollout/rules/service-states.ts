import { Target } from './targets';

/**
 * Says when a run waits for a service; see "States of a service" in architecture.md.
 * - `normal`: right after its change, and before another host stops.
 * - `broken`: not yet. It was unhealthy when the run began, and its host is still to be changed.
 * - `postponed`: before the next stop. It was unhealthy or down, and another host's reload may fix it.
 * - `deferred`: once no service is `broken`. It is not healthy after its change, and may need those.
 */
export type WaitState = 'normal' | 'broken' | 'postponed' | 'deferred';

/** Holds the one state of each service. All begin as `normal`. */
export class ServiceStates<Service extends Target> {
  /** By label, in the order in which the services have left `normal`. */
  private readonly entries = new Map<string, { readonly service: Service; readonly state: WaitState }>();

  public get({ label }: Target): WaitState {
    return this.entries.get(label)?.state ?? 'normal';
  }

  public set(services: readonly Service[], state: WaitState): void {
    for (const service of services) {
      if (state === 'normal') this.entries.delete(service.label);
      else this.entries.set(service.label, { service, state });
    }
  }

  public list(state: Exclude<WaitState, 'normal'>): readonly Service[] {
    return [...this.entries.values()].filter((each) => each.state === state).map(({ service }) => service);
  }

  public has(state: Exclude<WaitState, 'normal'>): boolean {
    return this.list(state).length > 0;
  }

  /** Returns the services in `state`, and makes them `normal`. */
  public take(state: Exclude<WaitState, 'normal'>): readonly Service[] {
    const services = this.list(state);
    this.set(services, 'normal');
    return services;
  }
}
