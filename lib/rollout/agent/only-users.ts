/** Limits the commands that apply declarations to some users; see `GroupSpec.repairCommand`. */

/** Set for the agents by `rotate` and `repair --user`. Has a user's name on each line. */
export const ONLY_USERS_VARIABLE = 'BROKERS_ONLY_USERS';

/** Returns the users to which this process is limited, or undefined if it applies all declarations. */
export function readOnlyUsers(): readonly string[] | undefined {
  return process.env[ONLY_USERS_VARIABLE]?.split('\n');
}

/** Passes that limit on to a command in a container. */
export function limitToUsers(command: readonly string[]): readonly string[] {
  const users = readOnlyUsers();
  return users === undefined ? command : ['env', `ONLY_USERS=${users.join('\n')}`, ...command];
}
