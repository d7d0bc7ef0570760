/** The confirmations by which a user allows a step that would be rejected, and their syntax. */

/** The context key that holds the confirmations of each stack. */
export const CONFIRM_CONTEXT = 'cdktf-brokers:confirm';

/** What is confirmed for one stack. The error that asks for a confirmation prints the entry to add. */
export interface Confirmations {
  /**
   * Clusters and platforms that replace removed ones, as `NAME` or `NAME@LABEL`.
   *
   * An entry is valid in the first deploy that has it, so commit it together with the change.
   *
   * A deploy that only adds or only removes clusters needs no entry, and neither does a destroy. The
   * exception is the removal of a cluster whose `name` another stack of the app declares. A move to another
   * app is not recognised.
   * @default none
   */
  readonly new?: readonly string[];
  /**
   * Generated backup keys of which you have a copy, as `PATH@ID`. `backup key` prints the entry.
   *
   * An entry is valid for that key, and fails a plan that has another key at its path. With a local state, a
   * deploy fails until it has had the entry once.
   *
   * A key is deleted when you remove or rename the `Backup`, set `key`, or destroy the stack. A key from your
   * own `Secret.generate` needs an entry too.
   * @default none
   */
  readonly keyCopied?: readonly string[];
  /**
   * Clusters that may start without their lost data, as `NAME` or `NAME@LABEL`.
   *
   * An entry is valid until one roll-out of the cluster has succeeded with it, whether it was needed or not.
   * It deletes nothing, and is rejected while a host that may have the data is unreachable or has no disk
   * mounted. A cluster that has lost all its data gets a new id. A warren with independent stores needs an
   * entry after losing one disk, because its brokers are not replicas of each other.
   * @default none
   */
  readonly startEmpty?: readonly string[];
  /**
   * Docker networks of a lost or destroyed state that this state takes over, as `NETWORK@ID`.
   *
   * Copy the id from the error. An entry is valid for the network that the error has found. If it found only
   * volumes, the entry is valid whenever the same volumes exist without a network. A destroy from a state
   * that has not taken over removes nothing.
   * @default none
   */
  readonly takeOver?: readonly string[];
  /**
   * Servers that are gone, as `ADDRESS@ID`, or a Docker engine, as `engine@ID`.
   *
   * Copy the id from the error. An entry is valid until a deploy changes the machines or their services, or
   * reaches that machine.
   * @default none
   */
  readonly without?: readonly string[];
  /**
   * Checks of the cloud account whose failures only warn, e.g. `permissions`.
   *
   * An entry is valid until you remove it.
   * @default none
   */
  readonly ignoreChecks?: readonly string[];
}

export type ConfirmationKind = keyof Confirmations;

/** The environment variable of each kind. */
export const CONFIRMATION_VARIABLES: Readonly<Record<ConfirmationKind, string>> = {
  new: 'BROKERS_NEW',
  keyCopied: 'BROKERS_KEY_COPIED',
  startEmpty: 'BROKERS_START_EMPTY',
  takeOver: 'BROKERS_TAKE_OVER',
  without: 'BROKERS_WITHOUT',
  ignoreChecks: 'BROKERS_IGNORE_CHECKS',
};

/** Construct paths and the names of checks may contain spaces. */
const WITH_SPACES: readonly ConfirmationKind[] = ['new', 'keyCopied', 'ignoreChecks'];

/** Splits a list such as `a, b`. Whitespace also separates, unless the names of `kind` may contain it. */
export function parseList(text: string | undefined, kind?: ConfirmationKind): readonly string[] {
  const separator = kind !== undefined && WITH_SPACES.includes(kind) ? ',' : /[\s,]/;
  const entries = (text ?? '').split(separator).map((entry) => entry.trim());
  return [...new Set(entries)].filter((entry) => entry !== '');
}

/** Lists the entries of the environment variable of `kind`. */
export function readVariable(
  kind: ConfirmationKind,
  variables: Readonly<Record<string, string | undefined>> = process.env,
): readonly string[] {
  return parseList(variables[CONFIRMATION_VARIABLES[kind]], kind);
}

/** Whether `entry` is `name`, with or without a label. */
export function isEntryFor(entry: string, name: string): boolean {
  return entry === name || entry.startsWith(`${name}@`);
}

/** Returns an entry that no earlier deploy has used. */
export function labelWithTime(name: string): string {
  return `${name}@${new Date().toISOString().replace(/\.\d+/, '')}`;
}

/**
 * Whether `entry` is a result of `labelWithTime(name)` from the last hour. For commands, which have no state.
 */
export function isRecentEntryFor(entry: string, name: string): boolean {
  const age = Date.now() - Date.parse(entry.slice(name.length + 1));
  return entry.startsWith(`${name}@`) && Math.abs(age) < 3_600_000;
}

/** Says what to add to `cdktf.json`, as a clause. */
export function adviseContext(stack: string, kind: ConfirmationKind, entries: readonly string[]): string {
  const value = JSON.stringify({ [stack]: { [kind]: entries } });
  return `add "${CONFIRM_CONTEXT}":${value} to the context in cdktf.json`;
}
