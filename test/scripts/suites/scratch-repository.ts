import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

/** A Git repository on the branch `main` that lasts for one test. */
export class ScratchRepository {
  public readonly root = mkdtempSync(join(tmpdir(), 'brokers-repository-'));

  /** Commits `files`, given as contents by path. */
  public constructor(files: Readonly<Record<string, string>> = {}) {
    onTestFinished(() => {
      rmSync(this.root, { recursive: true, force: true, maxRetries: 5 });
    });
    this.git('init', '--quiet', '--initial-branch=main');
    this.write({ '.gitignore': '.setup/\n', ...files });
    this.commit();
  }

  public write(files: Readonly<Record<string, string>>, mode = 0o644): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.root, path)), { recursive: true });
      writeFileSync(join(this.root, path), text, { mode });
    }
  }

  public remove(path: string): void {
    rmSync(join(this.root, path), { recursive: true });
  }

  public commit(): void {
    this.git('add', '--all');
    this.git(
      '-c',
      'user.name=test',
      '-c',
      'user.email=test@example.com',
      'commit',
      '--quiet',
      '--message=test',
    );
  }

  /** Passes only PATH, because the variables of a Git hook would point to another repository. */
  public git(...args: readonly string[]): void {
    execFileSync('git', args, { cwd: this.root, env: { PATH: process.env['PATH'] } });
  }
}
