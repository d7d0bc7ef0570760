/** One message of a transaction. A transaction has one message in each partition. */
export interface TransactionPart {
  /** Names the transaction, and the consumer group that read the part. */
  readonly transaction: string;
  readonly partition: number;
  /** How many parts the transaction has. */
  readonly parts: number;
  /** Whether the publisher aborted the transaction. */
  readonly aborted: boolean;
}

/** Reassembles transactions from the parts that consumers have read. */
export class Transactions {
  private readonly open = new Map<string, Set<number>>();
  private readonly complete = new Set<string>();
  private readonly aborted = new Set<string>();

  /** Records a part. Returns whether it completes its transaction. */
  public completes({ transaction, partition, parts, aborted }: TransactionPart): boolean {
    if (aborted) this.aborted.add(transaction);
    if (aborted || this.complete.has(transaction)) return false;
    const read = (this.open.get(transaction) ?? new Set<number>()).add(partition);
    this.open.set(transaction, read);
    if (read.size < parts) return false;
    this.open.delete(transaction);
    this.complete.add(transaction);
    return true;
  }

  /** Number of transactions that were read completely. */
  public get whole(): number {
    return this.complete.size;
  }

  /** Transactions that were read only in part, or were read although they were aborted. */
  public get broken(): readonly string[] {
    return [
      ...[...this.open].map(
        ([transaction, read]) => `${transaction}: only partitions ${[...read].join(', ')}`,
      ),
      ...[...this.aborted].map((transaction) => `${transaction}: read although aborted`),
    ];
  }
}
