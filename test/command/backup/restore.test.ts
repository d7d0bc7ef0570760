import { restoreCommand } from '../../../lib/command/backup/restore';
import * as passwords from '../../../lib/command/backup/saved-passwords';
import { StubProject } from '../stub-project';
import { addBackedUpCache, BACKUPS } from './backed-up-cache';

const project = new StubProject(addBackedUpCache);
const answers = {
  backups: BACKUPS,
  'backup-record': { passwords: {} },
  'restore-preview': { digest: 'digest', lines: [] },
  'restore-count': {},
};
const DEFAULT = { command: 'restore', source: { id: 'bbbbbbbb' }, savesFirst: true, flags: [] };

it.each([
  ['', {}],
  ['--without-saving', { savesFirst: false }],
  ['--without-logs', { flags: ['without-logs'] }],
  ['--saved-offsets', { flags: ['saved-offsets'] }],
  ['--no-offsets', { flags: ['no-offsets'] }],
  ['--at aaaaaaaa', { source: { id: 'aaaaaaaa' } }],
])('restore --yes %s differs from the default by %j', async (flag, difference) => {
  expect(await project.run(restoreCommand(), `cache --yes ${flag}`, { answers })).toMatchObject({
    error: '',
    operations: [{ ...DEFAULT, ...difference }],
  });
});

it.each([
  [{}, 'restore-cancel'],
  [{ typed: '' }, 'restore-cancel'],
  [{ typed: 'cache' }, 'restore'],
])('restore without --yes, with %j, ends in %s', async (terminal, command) => {
  const { operations } = await project.run(restoreCommand(), 'cache', { answers, ...terminal });
  expect(operations).toMatchObject([{ command }]);
});

it.each([
  [false, '', 1],
  [false, '--new-passwords', 0],
  [true, '', 0],
])('a backup with isOwn %s and %j overwrites the passwords %i times', async (isOwn, flag, times) => {
  const take = vi.spyOn(passwords, 'takePasswords').mockResolvedValue();
  const scene = {
    answers: { ...answers, backups: BACKUPS.map((each) => ({ ...each, isOwn, isOfThisState: isOwn })) },
  };
  const { error } = await project.run(restoreCommand(), `cache --yes --at aaaaaaaa ${flag}`, scene);
  expect(error).toBe('');
  expect(take).toHaveBeenCalledTimes(times);
});
