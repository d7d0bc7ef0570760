import { ErrorSubject, ValidationError } from '../model/errors';
import { assertInteger } from '../model/options/values';

/** Largest accepted memory, 1 PiB. */
export const MAX_MIB = 1024 * 1024 * 1024;
/** The kernel's `nr_open` can be no larger on a 64-bit machine. */
const MAX_FILES = 1_073_741_816;

/** Limits that can be chosen for any group of hosts. */
export interface Limits {
  /** Memory limit of a container, at least 64. */
  readonly memoryMiB?: number | undefined;
  /** Limit of open files in a container, at least 1024. */
  readonly openFiles?: number | undefined;
  /** How long a deploy waits, up to a day. */
  readonly readyTimeoutSeconds?: number | undefined;
}

/** @throws ValidationError unless `cpus` is unset, or a number of cores */
export function assertCpus(subject: ErrorSubject, cpus: number | undefined): void {
  if (cpus === undefined || (cpus >= 0.1 && cpus <= 1024)) return;
  throw new ValidationError(subject, `cpus must be a number of cores from 0.1 to 1024, got ${cpus}`);
}

/** @throws ValidationError for a given limit that is out of range */
export function assertLimits(subject: ErrorSubject, limits: Limits): void {
  for (const [name, min, max] of [
    ['memoryMiB', 64, MAX_MIB],
    ['openFiles', 1024, MAX_FILES],
    ['readyTimeoutSeconds', 1, 86_400],
  ] as const) {
    const value = limits[name];
    if (value !== undefined) assertInteger(subject, name, value, min, max);
  }
}
