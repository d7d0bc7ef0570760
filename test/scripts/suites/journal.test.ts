import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { ScratchRepository } from './scratch-repository';
import { loadSuites } from './test-files';

interface Journal {
  note(result: typeof PASS): void;
  passOf(name: string): typeof PASS | undefined;
  forget(names: readonly string[]): void;
}

const PASS = { name: 'a.test.ts', passed: 3, failed: 0, seconds: { 'a.test.ts': 2 } };
let repository: ScratchRepository;

async function open(variables: NodeJS.ProcessEnv = {}): Promise<Journal> {
  const module = await loadSuites<{ Journal: new (root: string, variables: NodeJS.ProcessEnv) => Journal }>(
    'journal',
  );
  return new module.Journal(repository.root, variables);
}

beforeEach(() => {
  repository = new ScratchRepository({ 'lib/a.ts': 'one', 'test/seconds.json': '{}' });
});

describe('a pass', () => {
  it('outlives a commit, new times, ignored files and unrelated variables', async () => {
    repository.write({ 'lib/new.ts': '' });
    repository.remove('lib/a.ts');
    (await open({ BROKERS_TEST_TALLY: 'one' })).note(PASS);
    repository.commit();
    repository.write({ 'test/seconds.json': '{"a":1}', '.setup/log': '' });
    expect((await open({ TERM: 'dumb' })).passOf(PASS.name)).toEqual(PASS);
  });

  it.each<[string, Record<string, string>]>([
    ['an edit of the same length', { 'lib/a.ts': 'two' }],
    ['an untracked file', { 'lib/b.ts': '' }],
    ['a journal that is cut off', { '.setup/passed.json': '{"code":' }],
  ])('does not count after %s', async (_, files) => {
    (await open()).note(PASS);
    repository.write(files);
    expect((await open()).passOf(PASS.name)).toBeUndefined();
  });

  it('does not count after a file became a program', async () => {
    (await open()).note(PASS);
    chmodSync(join(repository.root, 'lib/a.ts'), 0o755);
    expect((await open()).passOf(PASS.name)).toBeUndefined();
  });

  it('does not count for another image', async () => {
    (await open()).note(PASS);
    expect((await open({ BROKERS_RABBITMQ_IMAGE: 'mq:4.2' })).passOf(PASS.name)).toBeUndefined();
  });

  it('is not kept if the code changed during the run', async () => {
    const journal = await open();
    repository.write({ 'lib/a.ts': 'two' });
    journal.note(PASS);
    repository.write({ 'lib/a.ts': 'one' });
    expect((await open()).passOf(PASS.name)).toBeUndefined();
  });

  it('is gone once the file runs again and fails', async () => {
    (await open()).note(PASS);
    const journal = await open();
    journal.forget([PASS.name]);
    journal.note({ ...PASS, failed: 1 });
    expect((await open()).passOf(PASS.name)).toBeUndefined();
  });
});
