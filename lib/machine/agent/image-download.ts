/** Follows a machine's download of an image, which `fetch-image` records in a file. */
import { formatBytes } from '../../core/model/text/sizes';
import { TIMED_OUT } from '../../rollout/agent/engine/engine';
import { ReadyTimeout } from '../../rollout/agent/service/ready-timeout';
import { QUOTA_INTERVAL_SECONDS } from '../../rollout/rules/command-quota';
import { RollOutIo } from '../../rollout/rules/control';
import { requireSuccess } from './commands';
import { IMachine } from './machine';

/** A first boot may pull an image of hundreds of MB over a slow link, several times. */
export const BOOTSTRAP_SECONDS = 3600;
/** Holds the name of the image, the bytes that have arrived, and the size of the archive. */
const PROGRESS_FILE = '/var/cache/brokers-downloads/progress';
/** A wait that ends sooner costs no further command. */
const FIRST_LOOK_SECONDS = 15;
/** How old a record may be: to be printed, and to prolong a wait. The latter covers the steps after it. */
const FRESH_MINUTES = { printed: 1, prolonging: 20 };

/**
 * Runs a command that calls `bootstrap`. After its time limit, the next run continues the download.
 * @throws AgentError with `failure` and the command's last line
 */
export async function runBootstrap(
  machine: IMachine,
  io: Pick<RollOutIo, 'print'>,
  command: string,
  failure: string,
  timeout = new ReadyTimeout(),
): Promise<void> {
  const run = () => timeout.run(BOOTSTRAP_SECONDS, (limitSeconds) => machine.exec(command, { limitSeconds }));
  requireSuccess(await followDownload(machine, io, run, ({ code }) => code === TIMED_OUT), failure);
}

/**
 * Runs `wait`, and meanwhile prints how far the machine's download is. Runs it again for as long as it
 * `hasTimedOut` while the download advances.
 */
export async function followDownload<Result>(
  machine: Pick<IMachine, 'name' | 'exec'>,
  io: Pick<RollOutIo, 'print'>,
  wait: () => Promise<Result>,
  hasTimedOut: (result: Result) => boolean,
): Promise<Result> {
  const read = (minutes: number): Promise<string> =>
    machine
      .exec(`# read the progress of a download\nfind ${PROGRESS_FILE} -mmin -${minutes} -exec cat {} +`)
      .then(
        ({ stdout }) => stdout.trim(),
        () => '',
      );
  let isWaiting = true;
  const look = async (): Promise<void> => {
    const [, image, done, total] = /^(\S+) (\d+) (\d+)$/.exec(await read(FRESH_MINUTES.printed)) ?? [];
    if (!isWaiting) return;
    if (done !== total) {
      const percent = Math.floor((100 * Number(done)) / Number(total));
      io.print(`${machine.name}: downloading ${image}: ${percent} % of ${formatBytes(Number(total))}`);
    }
    timer = lookAfter(QUOTA_INTERVAL_SECONDS);
  };
  const lookAfter = (seconds: number): NodeJS.Timeout =>
    setTimeout(() => void look(), seconds * 1000).unref();
  let timer = lookAfter(FIRST_LOOK_SECONDS);
  try {
    for (let previous = ''; ;) {
      const result = await wait();
      const record = hasTimedOut(result) ? await read(FRESH_MINUTES.prolonging) : '';
      if (record === '' || record === previous) return result;
      previous = record;
    }
  } finally {
    isWaiting = false;
    clearTimeout(timer);
  }
}
