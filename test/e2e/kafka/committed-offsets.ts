/** Compares the offsets that groups fetch with those whose commit the brokers have confirmed. */
export class CommittedOffsets {
  /** Fetches that returned less than a confirmed commit. */
  public readonly rewound: string[] = [];
  /** Number of confirmed commits that a later fetch returned. */
  public kept = 0;
  private readonly confirmed = new Map<string, number>();

  /** Records a line `committed GROUP OFFSET` or `fetched GROUP OFFSET`. Ignores other lines. */
  public hear(line: string): void {
    const [what, group = '', number] = line.split(' ');
    const [offset, confirmed] = [Number(number), this.confirmed.get(group)];
    if (what === 'committed') this.confirmed.set(group, offset);
    if (what !== 'fetched' || confirmed === undefined) return;
    this.confirmed.delete(group);
    if (offset >= confirmed) this.kept += 1;
    else this.rewound.push(`${group}: offset ${offset} after a confirmed commit of ${confirmed}`);
  }
}
