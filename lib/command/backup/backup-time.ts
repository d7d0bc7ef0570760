/** Reads the value of `--at`. */
import { parseTime, TimeSpan } from '../typed-time';

/** Names a backup by its id, by a time, or as the newest one of this cluster. */
export type BackupSelector = { readonly id: string } | TimeSpan | 'latest';

const EXPECTED =
  'Expected an id from "backup list", "latest", or a time such as 2026-12-24T18:00:00Z or "2026-12-24 18:00".';

/** @throws InvalidArgumentError as `parseTime` does */
export function parseAt(typed: string, now = new Date()): BackupSelector {
  const text = typed.trim().toLowerCase();
  if (text === 'latest') return 'latest';
  return /^[0-9a-f]{8}(?:[0-9a-f]{56})?$/.test(text)
    ? { id: text.slice(0, 8) }
    : parseTime(text, EXPECTED, now);
}
