/**
 * Decides how a printed command starts. Messages are written with `npx`, as the manual is, also those that
 * come from hosts. They get the prefix of this computer where they are printed or stored.
 */

/** Runs a command with the programs and images of an unpacked bundle. */
export const LAUNCHER = 'offline';
/** Set by the launcher. Names the bundle's image folder, which has a subfolder per architecture. */
export const BUNDLE_VARIABLE = 'BROKERS_BUNDLE';
/** A pattern that matches each result of `commandPrefix`. */
export const ANY_PREFIX = String.raw`(?:npx|yarn|\./${LAUNCHER})`;

/** Only our commands, and not those that already follow the launcher. */
const NPX = new RegExp(String.raw`(?<!${LAUNCHER} )\bnpx(?= cdktf(?:-brokers)? )`, 'g');

/** Returns what must stand before `cdktf` or `cdktf-brokers` to run it in the project's folder. */
export function commandPrefix(): string {
  if (process.env[BUNDLE_VARIABLE]) return `./${LAUNCHER}`;
  // Yarn's Plug'n'Play has no node_modules, so npx would look for the package in a registry.
  return 'pnp' in process.versions ? 'yarn' : 'npx';
}

/** Gives each command in `text` the prefix of this computer. */
export function withCommandPrefix(text: string): string {
  return text.replace(NPX, commandPrefix());
}

/** Applies `withCommandPrefix` to all messages of this process. Only a program of ours may call it. */
export function prefixPrintedCommands(): void {
  if (commandPrefix() === 'npx') return;
  for (const method of ['log', 'warn', 'error'] as const) {
    const print = console[method].bind(console);
    console[method] = (...values: unknown[]): void => {
      print(...values.map((value) => (typeof value === 'string' ? withCommandPrefix(value) : value)));
    };
  }
}
