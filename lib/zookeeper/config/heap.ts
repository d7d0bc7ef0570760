import { GivenProperty, valueOf } from '../../core/config/given-properties';

/** Holds 500 of the largest writes that ZooKeeper allows by default, and 500 MiB of znodes. */
export const DEFAULT_MEMORY_MIB = 2048;
/** The least `commitLogCount`, which is also its default. */
const KEPT_WRITES = 500;
/** The default of `jute.maxbuffer`. */
const LARGEST_WRITE_BYTES = 0xf_ff_ff;
/** A member holds the write of its own client as a request and as a transaction. */
const COPIES = 2;
/** The share of the heap that the kept writes may take. */
const SHARE = 2 / 3;

/** Returns the size of Java's heap. The rest is for code, threads and network buffers. */
export function heapMiBOf(memoryMiB: number): number {
  return Math.floor(Math.max(memoryMiB / 2, Math.min(memoryMiB - 512, memoryMiB * 0.75)));
}

/** Warns about a `commitLogCount` that ZooKeeper ignores. */
export function keptWritesWarning(given: readonly GivenProperty[]): string | undefined {
  const writes = Number(valueOf(given, 'commitLogCount') ?? KEPT_WRITES);
  return writes < KEPT_WRITES
    ? `commitLogCount is ${writes}, and ZooKeeper ignores less than ${KEPT_WRITES}: leave it out`
    : undefined;
}

/**
 * Warns about a heap that writes of the allowed size can exhaust, since ZooKeeper keeps the last ones in it.
 */
export function heapWarning(memoryMiB: number, given: readonly GivenProperty[]): string | undefined {
  const writes = Math.max(Number(valueOf(given, 'commitLogCount') ?? 0), KEPT_WRITES);
  const allowed = Number(valueOf(given, 'jute.maxbuffer') ?? LARGEST_WRITE_BYTES);
  const heapMiB = heapMiBOf(memoryMiB);
  const fitting = Math.floor((heapMiB * 2 ** 20 * SHARE) / (writes * COPIES));
  if (allowed <= fitting) return undefined;
  const neededMiB = Math.ceil((allowed * writes * COPIES) / SHARE / 2 ** 20);
  const memory = Math.min(2 * neededMiB, Math.max(neededMiB + 512, Math.ceil(neededMiB / 0.75)));
  return `${writes} writes of ${allowed} bytes can exhaust the heap of ${heapMiB} MiB on all members: set memoryMiB to ${memory}, or jute.maxbuffer to ${fitting}`;
}
