/** Says which parts of a systemd unit restart its service when they change. */
import { SETTINGS_LABEL } from './container-options';
import { LOG_OPTIONS } from './unit-options';

/** The settings label in a unit's command. A stopped service has no container that could be asked for it. */
export const UNIT_LABEL = new RegExp(String.raw` --label "${SETTINGS_LABEL}=((?:\\.|[^"\\])*)"`);

/**
 * Returns the parts of `unit` that need a new container when they change. A new label, a different start
 * order and an explicit root user do not. Changes to the client's environment, optional steps, the data
 * folder check and the log limit take effect at the next start.
 */
export function effectiveUnit(unit: string): string {
  return unit
    .replace(
      /^(?:After=|Environment=|UnsetEnvironment=|ExecStartPre=-|ExecStartPre=\S+ \S+\/check-data ).*\n/gm,
      '',
    )
    .replace(` ${LOG_OPTIONS.join(' ')} `, ' ')
    .replace(UNIT_LABEL, '')
    .replace(' --user 0 ', ' ');
}

/** Returns those parts without the container's settings, which begin with its stop timeout. */
export function effectiveUnitWithoutSettings(unit: string): string {
  return effectiveUnit(unit).replace(/^TimeoutStopSec=.*| --stop-timeout .*/gm, '');
}
