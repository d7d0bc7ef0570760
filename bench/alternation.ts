/** Interleaves measurements, so that a temporary slowdown of the machine affects all of them alike. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { assertNotInterrupted, must } from './command';

/** Runs each of `subjects` once per round, for `rounds` rounds. An extra warm-up round is not counted. */
export async function alternate(
  rounds: number,
  subjects: readonly (() => Promise<number>)[],
): Promise<number[][]> {
  const values: number[][] = subjects.map(() => []);
  for (let round = 0; round <= rounds; round++) {
    for (const [index, subject] of subjects.entries()) {
      const value = await subject();
      if (round > 0) values[index]?.push(value);
    }
  }
  return values;
}

/** Deletes the previous output folder, runs a Node.js program, and returns its run time in milliseconds. */
export async function wholeProcess(program: string, cwd: string): Promise<number> {
  rmSync(join(cwd, 'cdktf.out'), { recursive: true, force: true });
  const started = performance.now();
  await must(process.execPath, [program], { cwd });
  return performance.now() - started;
}

/** Runs `work` repeatedly, and returns the seconds of each round. */
export async function timeRounds(rounds: number, work: () => Promise<unknown>): Promise<readonly number[]> {
  const seconds: number[] = [];
  while (seconds.length < rounds) {
    assertNotInterrupted();
    const started = performance.now();
    await work();
    seconds.push((performance.now() - started) / 1000);
  }
  return seconds;
}
