/**
 * Shares of a server's memory for Java's heap and direct buffers. The rest is for code, threads and so on.
 */
const SHARES = { heap: 0.45, direct: 0.3 } as const;

/** Memory of a Java process, in MiB. */
export interface JavaMemory {
  readonly heapMiB: number;
  readonly directMiB: number;
}

/** Divides `memoryMiB`. A busy broker or proxy also needs memory for the network buffers that it fills. */
export function javaMemory(memoryMiB: number): JavaMemory {
  return { heapMiB: Math.floor(memoryMiB * SHARES.heap), directMiB: Math.floor(memoryMiB * SHARES.direct) };
}
