import { FailurePattern } from '../model/service';

/** Begins a line of a Java stack trace. */
const FRAME = String.raw`[ \t]+(?:at \S+\(|\.\.\. \d+ more)`;
/** Matches before the line above a stack trace. */
const EXCEPTION = String.raw`^(?!${FRAME})(?=.*\n${FRAME})`;
/** The root cause of the last Java exception. A server logs exceptions that it survives, too. */
export const ROOT_CAUSE: FailurePattern = {
  pattern: `${EXCEPTION}(?:Caused by: |Exception in thread "[^"]*" )?(?<reason>.+)$(?![^]*${EXCEPTION})`,
  fatal: false,
};
