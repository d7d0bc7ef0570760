import { RollOutError, ServiceState } from './control';
import { Run, Target, ask, hostsOf, sideBySide } from './targets';

/** A service, and how it stood at the start of the run. */
export interface Found extends Target {
  readonly state: ServiceState;
}

/** Lists the services that were made since they did not run, and the reasons of those that could not be made. */
export interface Made {
  readonly made: readonly Found[];
  readonly failures: ReadonlyMap<Found, string>;
}

/** Whether `found` runs and differs from what is declared. */
export function hasWork({ state }: Found): boolean {
  return state.presence === 'running' && (state.settings.length > 0 || !state.current || mustStop(state));
}

/** Whether `found` has a secret that the others can't take over one after the other. */
function mustStop(state: ServiceState): boolean {
  return state.fullStop.length > 0;
}

/**
 * Makes all services that do not run, at the same time, since nothing stops by that. Those that run with a secret of which
 * the group can't have two stop first, all together: this is the only thing that takes a group down.
 * @returns what was made, and what could not be made, with the reason
 */
export async function makeMissing(run: Run, all: readonly Found[]): Promise<Made> {
  const stops = all.filter(({ state }) => state.presence === 'running' && mustStop(state));
  if (stops.length > 0) {
    const secrets = [...new Set(stops.flatMap(({ state }) => state.fullStop))].join(', ');
    run.io.print(
      `${run.group.name}: ${secrets} changes, and members with the old and the new one cannot be together: ` +
        `${hostsOf(stops).join(', ')} stop now, all at the same time`,
    );
    await sideBySide(stops, (target) => ask(target, (service) => service.stop()));
  }
  const missing = all.filter((found) => stops.includes(found) || found.state.presence !== 'running');
  const failures = new Map<Found, string>();
  await sideBySide(missing, async (target) => {
    try {
      await ask(target, (service) => service.replace());
    } catch (error) {
      if (!(error instanceof RollOutError)) throw error;
      failures.set(target, error.message);
      return;
    }
    run.io.print(`${target.label}: ${madeHow(target.state)}`);
  });
  return { made: missing.filter((found) => !failures.has(found)), failures };
}

function madeHow(state: ServiceState): string {
  if (state.presence === 'absent') return 'made';
  const reasons = [
    ...(state.presence === 'down' ? ['it was down'] : []),
    ...state.fullStop,
    ...state.settings,
  ];
  return `replaced (${reasons.join(', ')})`;
}
