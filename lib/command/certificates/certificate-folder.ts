/** A folder with a certificate and its key. It is created by a single rename, so the two always match. */
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

/** Paths of a certificate and its key, both PEM. */
export interface CertificateFiles {
  readonly certificate: string;
  readonly key: string;
}

const DRAFT_PREFIX = '.unfinished-';
/** A draft this old cannot belong to a command that is still running. */
const ABANDONED_MILLISECONDS = 3_600_000;

/** Returns the paths of the certificate and key in `folder`. */
export function certificateFilesIn(folder: string): CertificateFiles {
  return { certificate: join(folder, 'certificate.pem'), key: join(folder, 'key.pem') };
}

/** Creates `folder` from the draft that `write` fills. Returns false if the folder already has files. */
export function createCertificateFolder(folder: string, write: (draft: string) => void): boolean {
  return withDraft(folder, write, (draft) => tryRenameDraft(draft, folder));
}

/** Replaces `folder` with what `write` puts into a draft. Of two commands at once, the later one wins. */
export function replaceCertificateFolder(folder: string, write: (draft: string) => void): void {
  withDraft(folder, write, (draft, scratch) => {
    for (let attempt = 0; !tryRenameDraft(draft, folder); attempt += 1)
      putAside(folder, join(scratch, `former-${attempt}`));
  });
}

function withDraft<T>(
  folder: string,
  write: (draft: string) => void,
  finish: (draft: string, scratch: string) => T,
): T {
  const parent = dirname(folder);
  mkdirSync(parent, { recursive: true });
  removeAbandoned(parent);
  using scratch = mkdtempDisposableSync(join(parent, DRAFT_PREFIX));
  writeFileSync(join(scratch.path, '.gitignore'), '*\n');
  const draft = join(scratch.path, 'draft');
  mkdirSync(draft);
  writeFileSync(join(draft, '.gitignore'), 'key.pem\n');
  write(draft);
  return finish(draft, scratch.path);
}

/** Renames a draft. Returns false when `folder` has files. */
function tryRenameDraft(draft: string, folder: string): boolean {
  try {
    renameSync(draft, folder);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Windows reports an existing folder as EPERM.
    if (code === 'ENOTEMPTY' || code === 'EEXIST' || (code === 'EPERM' && existsSync(folder))) return false;
    throw error;
  }
}

/** Renames `folder`, unless another command has just done so. */
function putAside(folder: string, aside: string): void {
  try {
    renameSync(folder, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

/** Removes the drafts of killed commands, which may hold keys. */
function removeAbandoned(parent: string): void {
  for (const name of readdirSync(parent).filter((each) => each.startsWith(DRAFT_PREFIX))) {
    const path = join(parent, name);
    const changed = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (Date.now() - changed > ABANDONED_MILLISECONDS) rmSync(path, { recursive: true, force: true });
  }
}
