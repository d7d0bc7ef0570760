import { MARKER_FOLDER } from '../agent/marker-files';

/**
 * Returns a trigger that is unknown in the plan if `isForced`, or while one of the marker files exists.
 * It always resolves to the same string, so the next plan is empty.
 */
export function triggerWhileMarked(notes: readonly string[], isForced = false): string {
  const noted = notes.map((note) => `try(fileexists(pathexpand("~/${MARKER_FOLDER}/${note}")), false)`);
  return `\${${isForced ? 'true' : noted.join(' || ')} ? (timestamp() == "" ? "" : "done") : "done"}`;
}
