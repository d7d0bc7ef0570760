import { Cause } from '../../../core/model/product/remedy';

/** How much of a disk or of memory is in use. */
export interface Usage {
  readonly usedMiB: number;
  /** Is absent where nothing limits it, or the limit is not known. */
  readonly limitMiB?: number;
}

/** The status of a service, for people. */
export interface ServiceStatus {
  /** Why it is unhealthy. Absent while it is healthy. */
  readonly problem?: string;
  /** The same as data. @default it is healthy, stopped or unreachable, or its check names no cause */
  readonly causes?: readonly Cause[];
  /** Set if this computer cannot ask it. `problem` and `causes` then say why, and it may be healthy. */
  readonly isUnknown?: true;
  /** When its container was started, as ISO 8601; absent where there is none. */
  readonly since?: string;
  /** The id of its container's image, and the name or id that the container was created with. */
  readonly image?: { readonly id: string; readonly reference: string };
  /** Software, release and role, as the service reports them. */
  readonly description?: string;
  readonly memory?: Usage;
  /** The disk that holds its data. */
  readonly disk?: Usage;
  /** The fullest of the disks with the system's logs, Docker's files and the delivered files. */
  readonly systemDisk?: Usage;
  /** Whether it can stop now without loss. Absent unless it is healthy and has the declared files. */
  readonly mayStop?: boolean;
  /** Why it must not stop, such as a replica that is missing elsewhere. */
  readonly neededFor?: string;
  /** Digest of the delivered files and scripts. Absent when they cannot be read. */
  readonly configuration?: string;
  /** Paths of the files and scripts that are not as declared. */
  readonly differing: readonly string[];
  /**
   * What a deploy or a command has begun here, and not finished.
   * - `restart`: the service was prepared for a stop, so it may not be able to take over from another.
   * - `change`: it has files that it has not loaded.
   * @default nothing
   */
  readonly unfinished?: 'restart' | 'change';
}
