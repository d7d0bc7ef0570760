import { ErrorSubject, ValidationError } from '../core/model/errors';
import { EcsPlatformProps } from './ecs-platform-props';

/** Checks the options that need a roll-out, and the options that exclude one. */
export function assertRollOutOptions(subject: ErrorSubject, props: EcsPlatformProps): void {
  const { rollOut = true, mayStop, renewSystemDisks, systemUpdates } = props;
  if (rollOut && mayStop !== undefined) {
    throw new ValidationError(
      subject,
      `mayStop applies only with rollOut: false, got ${mayStop}: leave it out, because the roll-out already changes one machine at a time`,
    );
  }
  if (systemUpdates !== undefined && !/^[\w.-]+$/.test(systemUpdates)) {
    throw new ValidationError(
      subject,
      `systemUpdates must be letters, digits and . _ -, got "${systemUpdates}": write e.g. 2026-12`,
    );
  }
  if (rollOut || (renewSystemDisks !== true && systemUpdates === undefined)) return;
  const option = systemUpdates === undefined ? 'renewSystemDisks' : 'systemUpdates';
  throw new ValidationError(
    subject,
    `${option} needs a roll-out, which changes running machines: leave out rollOut: false`,
  );
}

/** @throws ValidationError without a roll-out, since running machines of `group` would get no exporters */
export function assertRolledOut(subject: ErrorSubject, { rollOut }: EcsPlatformProps, group: string): void {
  if (rollOut !== false) return;
  throw new ValidationError(
    subject,
    `watching ${group} needs a roll-out, which installs exporters on running machines: leave out rollOut: false`,
  );
}
