/** A part of a definitions file that is not imported. */
export interface LeftOut {
  /** e.g. `ha-mode of policy "ha-all" in vhost "/"`. */
  readonly item: string;
  /** e.g. `it was removed in RabbitMQ 4.0: use quorum queues`. */
  readonly reason: string;
}

/** Maximum number of lines in an error or a warning. */
const MAX_LINES = 30;
/** Matches the names and numbers by which lines of one kind differ. */
const PARTICULARS = /"(?:[^"\\]|\\.)*"|\d+/g;

/** Collects the results of an import. */
export class Report {
  public readonly leftOut: LeftOut[] = [];
  public readonly warnings: string[] = [];
  public readonly problems: string[] = [];

  /** Records a skipped item that needs no warning. */
  public skip(item: string, reason: string): void {
    this.leftOut.push({ item, reason });
  }

  /** Records an unsupported item, and warns. */
  public lose(item: string, reason: string): void {
    this.skip(item, reason);
    this.warnings.push(`${item} is left out: ${reason}`);
  }
}

/** Formats lines as a list. If there are too many, keeps the first of each kind. */
export function formatList(lines: readonly string[]): string {
  const counts = new Map<string, number>();
  const ranked = lines.map((line, place) => {
    const kind = line.replace(PARTICULARS, '');
    const rank = counts.get(kind) ?? 0;
    counts.set(kind, rank + 1);
    return { line, place, rank };
  });
  const shown = ranked
    .sort((one, other) => one.rank - other.rank)
    .slice(0, MAX_LINES)
    .sort((one, other) => one.place - other.place)
    .map(({ line }) => line);
  const rest = lines.length > MAX_LINES ? [`and ${lines.length - MAX_LINES} more`] : [];
  return [...shown, ...rest].map((line) => `\n  - ${line}`).join('');
}
