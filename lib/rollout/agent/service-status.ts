/** The status of a service, for people. */
export interface ServiceStatus {
  /** Why it does not serve; absent while it does. */
  readonly problem?: string;
  /** When its container was started, as ISO 8601; absent where there is none. */
  readonly since?: string;
  /** Software, release and role, as the service reports them. */
  readonly description?: string;
  /** Digest of the delivered files and scripts. Absent when they cannot be read. */
  readonly configuration?: string;
  /** Paths of the files and scripts that are not as declared. */
  readonly differing: readonly string[];
}
