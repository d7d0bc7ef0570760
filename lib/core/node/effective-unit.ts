/** Says which parts of a systemd unit restart its service when they change. */
import { SETTINGS_LABEL } from './container-options';

/** The settings label in a unit's command. A stopped service has no container that could be asked for it. */
export const UNIT_LABEL = new RegExp(String.raw` --label "${SETTINGS_LABEL}=((?:\\.|[^"\\])*)"`);

/**
 * Returns the parts of `unit` that need a new container when they change. A new label and a different
 * start order do not. Changes to the client's environment, optional steps and the data folder check take
 * effect at the next start.
 */
export function effectiveUnit(unit: string): string {
  return unit
    .replace(
      /^(?:After=|Environment=|UnsetEnvironment=|ExecStartPre=-|ExecStartPre=\S+ \S+\/check-data ).*\n/gm,
      '',
    )
    .replace(UNIT_LABEL, '');
}

/** Returns those parts without the container's log options and settings, which end its command. */
export function effectiveUnitWithoutSettings(unit: string): string {
  return effectiveUnit(unit).replace(/^TimeoutStopSec=.*|(?: --log-\S+)* --user 0 .*/gm, '');
}
