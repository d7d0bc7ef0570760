const FIRST_CAPACITY = 1024;
const MAX_COUNT = 255;

/** A counter for each message of a publisher. It takes one byte and stops at 255. */
export class MessageTable {
  private counts = new Uint8Array(FIRST_CAPACITY);
  private used = 0;

  /** The highest sequence number that was counted, plus one. */
  public get length(): number {
    return this.used;
  }

  public get(sequence: number): number {
    return this.counts[sequence] ?? 0;
  }

  /** Increments the counter of a message and returns its previous value. */
  public increment(sequence: number): number {
    this.makeRoom(sequence);
    const before = this.get(sequence);
    this.counts[sequence] = Math.min(before + 1, MAX_COUNT);
    return before;
  }

  private makeRoom(sequence: number): void {
    this.used = Math.max(this.used, sequence + 1);
    if (sequence < this.counts.length) return;
    const larger = new Uint8Array(Math.max(2 * this.counts.length, sequence + 1));
    larger.set(this.counts);
    this.counts = larger;
  }
}
