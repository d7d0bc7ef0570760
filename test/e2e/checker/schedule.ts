import { Fault } from './fault';

/** A fault that is going to be injected. */
export interface PlannedFault {
  readonly fault: string;
  /** Fault-free time before this fault. */
  readonly calmSeconds: number;
  /** How long the fault stays active. */
  readonly holdSeconds: number;
  /** A random number in [0, 1) that chooses the target, if the fault has several. */
  readonly draw: number;
}

const CALM_SECONDS: readonly [number, number] = [0.5, 2];

/**
 * Yields faults endlessly, in rounds that each contain every fault in a new order. The first round uses the
 * minimum durations, so that even a short run includes every fault. The same seed and the same faults give
 * the same schedule.
 * @throws Error if there are no faults
 */
export function* schedule(seed: number, faults: readonly Fault[]): Generator<PlannedFault, never> {
  if (faults.length === 0) throw new Error('a schedule needs a fault');
  const random = generator(seed);
  const between = ([least, most]: readonly [number, number], share: number): number =>
    Math.round((least + share * (most - least)) * 10) / 10;
  for (let share = (): number => 0; ; share = random) {
    for (const { name, holdSeconds } of shuffled(faults, random)) {
      yield {
        fault: name,
        calmSeconds: between(CALM_SECONDS, share()),
        holdSeconds: between(holdSeconds, share()),
        draw: random(),
      };
    }
  }
}

/** Picks one of `choices` with a number in [0, 1). @throws Error if there are no choices */
export function pick<T>(choices: readonly T[], draw: number): T {
  const choice = choices[Math.floor(draw * choices.length)];
  if (choice === undefined) throw new Error(`nothing to choose from with ${draw}`);
  return choice;
}

/** Returns `items` in a random order. */
export function shuffled<T>(items: readonly T[], random: () => number): T[] {
  return items
    .map((item) => ({ item, key: random() }))
    .sort((one, other) => one.key - other.key)
    .map(({ item }) => item);
}

/** A seeded generator of numbers in [0, 1). It uses splitmix32, because `Math.random` takes no seed. */
export function generator(seed: number): () => number {
  let state = seed | 0;
  return () => {
    state = (state + 0x9e3779b9) | 0;
    let mixed = state ^ (state >>> 16);
    mixed = Math.imul(mixed, 0x21f0aaad);
    mixed ^= mixed >>> 15;
    mixed = Math.imul(mixed, 0x735a2d97);
    return ((mixed ^ (mixed >>> 15)) >>> 0) / 4294967296;
  };
}
