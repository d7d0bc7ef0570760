import { DriftStatus } from '../agent/health/drift-status';

/** The status of what a stack declares on a cluster that it does not run. */
export interface DeclarationsStatus extends DriftStatus {
  /** Name of the cluster. */
  readonly name: string;
  /** Set if the state has other declarations than the code, or none. */
  readonly isUndeployed?: true;
  /** Why the servers or the state could not be read. @default they could */
  readonly uncompared?: string;
}

/** Returns a headline, followed by the details. */
export function describeDeclarations({
  name,
  drift = [],
  isUndeployed,
  uncompared,
}: DeclarationsStatus): readonly [string, ...string[]] {
  const subject = `The declarations on ${name}`;
  if (uncompared !== undefined)
    return [`${subject} cannot be compared with the code`, ...uncompared.split('\n')];
  if (isUndeployed === true) return [`${subject} have changes that are not deployed`];
  return [`${subject} ${drift.length === 0 ? 'match' : 'differ from'} the code`, ...drift];
}
