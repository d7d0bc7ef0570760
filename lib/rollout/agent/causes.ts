/** Why a service is unhealthy or writes fail, as data. `status` chooses its advice by the name. */
export interface Cause {
  /** A key of the common remedies, or of `ProductCommands.remedies`. */
  readonly name: string;
  /** The host that has the fault. @default the one that reports it */
  readonly host?: string;
  /** Further arguments for the command that fixes it. @default none */
  readonly values?: readonly string[];
}

/** Allows only characters that a shell takes as they are, since the words end up in a printed command. */
const CAUSE_LINE = /^cause: ([a-z][a-z-]*(?: \w[\w.:-]*)*) ?$/gm;

/** Reads the lines `cause: NAME [HOST [VALUE...]]` that a failed check prints before its reason. */
export function parseCauses(stderr: string): readonly Cause[] {
  return [...stderr.matchAll(CAUSE_LINE)].map(([, words = '']) => {
    const [name = '', host, ...values] = words.split(' ');
    return { name, ...(host !== undefined && { host }), ...(values.length > 0 && { values }) };
  });
}
