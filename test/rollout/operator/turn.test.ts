import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StackTurn } from '../../../lib/rollout/operator/turn';

const home = mkdtempSync(join(tmpdir(), 'turn-'));
const turn = new StackTurn(['prod'], home);
const nothing = (): Promise<void> => Promise.resolve();

/** Notes that the process `pid` is at work. Returns what ends that. */
function atWork(name: string, pid = process.ppid): () => void {
  const note = join(home, readdirSync(home)[0] ?? '', `${pid}.${name}`);
  writeFileSync(note, '');
  return () => {
    rmSync(note, { force: true });
  };
}

beforeAll(() => turn.alone('first', nothing));
afterAll(() => {
  rmSync(home, { recursive: true });
});

it.each(['deploy', 'drill'])('a command does not run beside a %s', async (name) => {
  onTestFinished(atWork(name));
  await expect(turn.alone('restart', nothing)).rejects.toThrow(`${name} is changing this stack`);
});

it('a command runs after one that was killed', async () => {
  atWork('drill', spawnSync('true').pid);
  await expect(turn.alone('restart', nothing)).resolves.toBeUndefined();
});

it('a deploy waits for a command, and not for its own steps', async () => {
  const [events, end] = [[] as string[], atWork('drill')];
  onTestFinished(atWork('deploy'));
  const pause = (): Promise<void> =>
    nothing()
      .then(end)
      .then(() => void events.push('ended'));
  await turn.deploying({ print: (line) => events.push(line), now: Date.now, pause }, () =>
    nothing().then(() => void events.push('deployed')),
  );
  expect(events).toEqual(['waits for the end of cdktf-brokers drill', 'ended', 'deployed']);
});
