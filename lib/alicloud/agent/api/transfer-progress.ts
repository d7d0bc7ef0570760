import { formatBytes } from '../../../core/model/text/sizes';

const PROGRESS_MILLISECONDS = 10_000;

/** Is called with the bytes that have arrived so far, and the size of the whole. */
export type OnProgress = (done: number, total: number) => void;

/** Returns a listener that prints the progress of a transfer, at most every ten seconds. */
export function printProgress(
  label: string,
  print: (line: string) => void,
  now: () => number = Date.now,
): OnProgress {
  let printed = now();
  return (done, total) => {
    if (now() - printed < PROGRESS_MILLISECONDS) return;
    printed = now();
    print(`${label} ${Math.floor((100 * done) / total)} % of ${formatBytes(total)}`);
  };
}
