/** Identifies a message within a run. */
export interface MessageId {
  readonly publisher: number;
  readonly sequence: number;
}

/**
 * Formats the `message-id` property, which links between brokers preserve. `run` distinguishes the messages
 * from those of an earlier run.
 */
export function formatId(run: string, { publisher, sequence }: MessageId): string {
  return `${run}.${publisher}.${sequence}`;
}

/** Returns `undefined` for a message that does not belong to `run`. */
export function parseId(run: string, id: string | undefined): MessageId | undefined {
  const [itsRun, publisher, sequence] = (id ?? '').split('.');
  return itsRun === run ? { publisher: Number(publisher), sequence: Number(sequence) } : undefined;
}
