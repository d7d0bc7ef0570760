import { pause } from '../../../../lib/rollout/agent/engine/engine';
import { Restore } from '../../../../lib/rollout/operator/backup/restore';
import { RestoreOperation } from '../../../../lib/rollout/operator/operation';
import { IO, stubGroup } from '../stub-group';

const OPERATION: RestoreOperation = {
  command: 'restore',
  source: { group: 'mq', id: 'old' },
  flags: [],
  savesFirst: true,
  digest: 'digest',
};
const STAGED = { 'sha256sum file': { stdout: 'digest' } };
const FAILS = { code: 1 };

it.each([
  ['takes a safety backup first', true, STAGED, ['take', 'restore']],
  ['takes none with --without-saving', false, STAGED, ['restore']],
  ['stages its backup again if the staged file has changed', false, {}, ['stage', 'check', 'restore']],
  [
    'resumes without a second safety backup',
    true,
    { ...STAGED, 'sidecar take': FAILS, 'agent is-held': { code: 0 } },
    ['take', 'restore'],
  ],
])('a restore %s', async (_, savesFirst, answers, steps) => {
  const { group, commands } = stubGroup(answers);
  await new Restore(group, IO).run({ ...OPERATION, savesFirst });
  expect(commands.flatMap((each) => /^\w+ (take|stage|check|restore)/.exec(each)?.[1] ?? [])).toEqual(steps);
});

it.each(['sidecar take', 'sidecar stage', 'product check'])('a restore ends if %s fails', async (step) => {
  const { group, commands } = stubGroup({ [step]: FAILS });
  await expect(new Restore(group, IO).run(OPERATION)).rejects.toThrow('Nothing was overwritten');
  expect(commands.join()).not.toContain('product restore');
});

it('a restore passes its flags to the product', async () => {
  const { group, commands } = stubGroup();
  await new Restore(group, IO).run({ ...OPERATION, flags: ['without-logs'] });
  expect(commands).toContain('product check file without-logs');
  expect(commands).toContainEqual(expect.stringMatching(/^product restore file \d+ without-logs$/));
});

it('a restore ends at its preview on a host that a failed upgrade has left, which ignores --no-offsets', async () => {
  const { group } = stubGroup({ 'product preview': { code: 2 } });
  const preview = new Restore(group, IO).preview({
    source: OPERATION.source,
    command: 'restore-preview',
    flags: ['no-offsets'],
  });
  await expect(preview).rejects.toThrow('Nothing was overwritten');
});

it('a restore does not take two failed checksums for the same file', async () => {
  const { group, commands } = stubGroup({ 'sha256sum file': FAILS });
  await new Restore(group, IO).run({ ...OPERATION, digest: '' });
  expect(commands).toContain('sidecar stage mq old');
});

it.each([
  ['sidecar take', 'taking the safety backup'],
  ['sidecar stage', 'checking the backup'],
])('a restore shows the amounts of a slow %s', async (command, step) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { group } = stubGroup({
    [command]: pause(20_000).then(() => ({ stdout: 'new' })),
    'sidecar progress': { stdout: 'progress: 1024 2048 bytes is copying' },
  });
  const print = vi.fn<(line: string) => void>();
  await Promise.all([
    new Restore(group, { ...IO, print }).run(OPERATION),
    vi.advanceTimersByTimeAsync(20_000),
  ]);
  expect(print).toHaveBeenCalledWith(`mq: still ${step} (15 s): mq-1 is copying: 1 KiB done, 2 KiB left`);
});

it('a restore of stopped servers overwrites their data only while they are held', async () => {
  const isHeld = { code: 1 };
  const { group, commands } = stubGroup({ ...STAGED, 'agent is-held': isHeld });
  const steps = (): readonly string[] =>
    commands.flatMap((each) => /^\w+ (hold|restore|release)/.exec(each)?.[1] ?? []);
  let beforeRestart: readonly string[] = [];
  const restart = (): void => {
    beforeRestart = steps();
    isHeld.code = 0;
  };
  for (const { service } of group.services) Object.assign(service, { restart });
  Object.assign(group.declared.backup ?? {}, { restoresOn: 'all' });
  await new Restore(group, IO).run(OPERATION);
  expect([beforeRestart, steps()]).toEqual([['hold'], ['hold', 'restore', 'release']]);
});
