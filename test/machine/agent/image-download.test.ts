import { awaitFirstBoot } from '../../../lib/alicloud/agent/instance/first-boot';
import { Machine } from '../../../lib/alicloud/agent/instance/machine';
import { sourceOf } from '../../../lib/core/node/script';
import { runBootstrap } from '../../../lib/machine/agent/image-download';
import { pause } from '../../../lib/rollout/agent/engine/engine';
import { IO } from '../../../lib/rollout/agent/process/console';

const HOUR = 3_600_000;
const BOOT_TIMEOUT = /fail "(it goes on[^"]*)"/.exec(sourceOf('host-first-boot.sh'))?.[1];
const FOLDER = /"--folder", default="(.*)"/.exec(sourceOf('fetch-image.py'))?.[1];

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A machine whose download takes `hours`, but stops advancing after `stallHours`. A wait takes an hour. */
function createMachine(hours: number, stallHours: number): Machine {
  const started = Date.now();
  const share = (): number =>
    Math.min(Date.now() - started, hours * HOUR, stallHours * HOUR) / (hours * HOUR);
  const isDone = (): Promise<boolean> => pause(Math.min(1, hours) * HOUR).then(() => share() === 1);
  const machine: Pick<Machine, 'name' | 'answers' | 'run' | 'begin' | 'exec'> = {
    name: 'mq-1',
    answers: () => Promise.resolve(true),
    run: () => Promise.resolve({ status: 'Success', output: '', problem: '' }),
    begin: async () =>
      (await isDone())
        ? { status: 'Success', output: '', problem: '' }
        : { status: 'Failed', output: `first boot: ${BOOT_TIMEOUT}`, problem: '' },
    exec: async (command) =>
      command.includes(`${FOLDER}/progress `)
        ? { code: 0, stdout: `valkey:9 ${Math.floor(share() * 110e6)} 110000000\n`, stderr: '' }
        : { code: (await isDone()) ? 0 : 124, stdout: '', stderr: 'timed out after 3600 s' },
  };
  return machine as Machine;
}

describe.each([
  ['a first boot', (machine: Machine, io: typeof IO) => awaitFirstBoot(machine, '', io)],
  ['an upgrade', (machine: Machine, io: typeof IO) => runBootstrap(machine, io, 'bootstrap', 'cannot fetch')],
])('%s', (_, wait) => {
  /** Resolves to the lines about the download, and the error if there is one. */
  async function follow(hours: number, stallHours = Infinity): Promise<readonly string[]> {
    const lines: string[] = [];
    const print = (line: string): void => {
      if (line.includes('downloading')) lines.push(line);
    };
    const ended = wait(createMachine(hours, stallHours), { ...IO, print }).catch((error: unknown) =>
      lines.push(String(error)),
    );
    await vi.advanceTimersByTimeAsync(4 * HOUR);
    await ended;
    return lines;
  }

  it('outlasts its time limit while the download advances, and prints it each minute', async () => {
    const lines = await follow(2.5);
    expect(lines).toHaveLength(150);
    expect(lines[75]).toBe('mq-1: downloading valkey:9: 50 % of 104.9 MiB');
  });

  it('fails if the download has not advanced during a whole wait', async () => {
    expect((await follow(2.5, 0.5)).at(-1)).toContain('after 3600 s');
  });

  it('prints nothing for a fast download', async () => {
    expect(await follow(0.001)).toEqual([]);
  });
});

it.each(['host-bootstrap.sh', 'host-fetch-files.sh'])('%s sets no time limit for a download', (script) => {
  expect(sourceOf(script)).toContain('/fetch-image"');
  expect(sourceOf(script)).not.toMatch(/timeout .*\/fetch-image"/);
});
