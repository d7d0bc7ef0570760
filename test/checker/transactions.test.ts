import { describe, expect, it } from 'vitest';
import { Transactions } from '../e2e/kafka/transactions';

function read(transactions: Transactions, partitions: readonly number[], aborted = false): boolean[] {
  return partitions.map((partition) =>
    transactions.completes({ transaction: 'a', partition, parts: 3, aborted }),
  );
}

describe('transactions that consumers read', () => {
  it('are whole once, with their last part', () => {
    const transactions = new Transactions();
    expect(read(transactions, [2, 0, 1, 1])).toEqual([false, false, true, false]);
    expect([transactions.whole, transactions.broken]).toEqual([1, []]);
  });

  it('are broken while a part is missing, however often another one comes', () => {
    const transactions = new Transactions();
    expect(read(transactions, [0, 2, 2])).toEqual([false, false, false]);
    expect([transactions.whole, transactions.broken]).toEqual([0, ['a: only partitions 0, 2']]);
  });

  it('are broken when they were aborted', () => {
    const transactions = new Transactions();
    expect(read(transactions, [0, 1, 2], true)).toEqual([false, false, false]);
    expect([transactions.whole, transactions.broken]).toEqual([0, ['a: read although aborted']]);
  });
});
