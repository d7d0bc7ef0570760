/** How a status carries drift: as text for people, and as data for decisions. */
import { Difference, Drift, KeptValue, LockedUser } from './drift-lines';
import { listDifferences } from './drift-text';

export interface DriftStatus {
  /** Describes each way in which the servers differ from the declarations. @default none */
  readonly drift?: readonly string[];
  /** Those of `drift` that a deploy or `repair` reverts. @default none */
  readonly differences?: readonly Difference[];
  /** Those of `drift` that nothing reverts, because that could delete data. @default none */
  readonly keptValues?: readonly KeptValue[];
  /** Those of `drift` that nothing reverts, because that would let a user in again. @default none */
  readonly lockedUsers?: readonly LockedUser[];
}

export function toDriftStatus(found: Drift): DriftStatus {
  const drift = listDifferences(found);
  return {
    ...(drift.length > 0 && { drift }),
    ...(found.revertible.length > 0 && { differences: found.revertible }),
    ...(found.kept.length > 0 && { keptValues: found.kept }),
    ...(found.locked.length > 0 && { lockedUsers: found.locked }),
  };
}

export function readDrift({ differences = [], keptValues = [], lockedUsers = [] }: DriftStatus): Drift {
  return { revertible: differences, kept: keptValues, locked: lockedUsers };
}
