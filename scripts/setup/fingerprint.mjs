// Computes fingerprints, which show whether something was built from the same inputs.
import { createHash } from 'node:crypto';

/** Returns a short hash that changes when any of `parts` changes. */
export function fingerprint(...parts) {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16);
}
