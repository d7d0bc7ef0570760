import { ScratchRepository } from './scratch-repository';
import { loadSuites } from './test-files';

interface Changes {
  readonly since: string;
  readonly paths: readonly string[];
}

async function changesOf({ root }: ScratchRepository, ref?: string): Promise<Changes> {
  const { changesSince } = await loadSuites<{
    changesSince: (ref: string | undefined, root: string) => Changes;
  }>('git');
  return changesSince(ref, root);
}

describe('changes since a commit', () => {
  it('are committed, staged, unstaged, deleted and untracked files, and both names of a renamed one', async () => {
    const repository = new ScratchRepository({ kept: '', edited: '', deleted: '', old: 'the same text' });
    repository.git('mv', 'old', 'renamed');
    repository.commit();
    repository.write({ staged: '' });
    repository.git('add', 'staged');
    repository.write({ edited: 'now', 'new/ü n.ts': '', '.setup/ignored': '' });
    repository.remove('deleted');
    expect((await changesOf(repository, 'HEAD~1')).paths).toEqual([
      'deleted',
      'edited',
      'new/ü n.ts',
      'old',
      'renamed',
      'staged',
    ]);
  });

  it('count from where the branch left main, not what main got since', async () => {
    const repository = new ScratchRepository();
    repository.git('branch', 'topic');
    repository.write({ theirs: '' });
    repository.commit();
    repository.git('switch', '--quiet', 'topic');
    repository.write({ ours: '' });
    repository.commit();
    expect(await changesOf(repository)).toEqual({
      since: expect.stringMatching(/^main \(\w{7}\)$/) as string,
      paths: ['ours'],
    });
  });

  it('include commits on main that are not pushed', async () => {
    const repository = new ScratchRepository();
    repository.git('update-ref', 'refs/remotes/origin/main', 'HEAD');
    repository.write({ unpushed: '' });
    repository.commit();
    expect((await changesOf(repository)).paths).toEqual(['unpushed']);
  });

  it('are the uncommitted ones where there is no main', async () => {
    const repository = new ScratchRepository();
    repository.git('branch', '--move', 'trunk');
    repository.write({ fresh: '' });
    expect(await changesOf(repository)).toEqual({
      since: expect.stringMatching(/^HEAD /) as string,
      paths: ['fresh'],
    });
  });

  it.each(['mian', '', '--all', 'HEAD:.gitignore'])('reject %j, which is no commit', async (ref) => {
    await expect(changesOf(new ScratchRepository(), ref)).rejects.toThrow(
      `--changed needs a commit, got "${ref}"`,
    );
  });

  it('need a checkout', async () => {
    const repository = new ScratchRepository();
    repository.write({ '.git/HEAD': 'ref: refs/heads/unborn\n' });
    await expect(changesOf(repository)).rejects.toThrow('--changed needs a Git checkout');
  });
});
