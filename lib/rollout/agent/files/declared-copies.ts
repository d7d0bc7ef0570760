/** Says where the files, scripts and secrets of a service are copied to, and with which mode. */
import { SCRIPTS_DIRECTORY, SECRETS_DIRECTORY } from '../../../core/model/hosts/service';
import { SECRET_TIMES_PATH } from '../../../core/model/secrets/secret-times';
import { MANIFEST_PATH } from '../../../core/node/bundle';
import { DeclaredSecret, DeclaredService } from '../request';
import { FileCopy } from './copies';

const MARKER = '@@secret';

export function fileCopies({ files }: DeclaredService): readonly FileCopy[] {
  return files.map(({ deliveredTo: to, text }) => ({ to, text, mode: 0o644 }));
}

export function scriptCopies({ scripts }: DeclaredService): readonly FileCopy[] {
  return scripts.map(({ name, text }) => ({ to: `${SCRIPTS_DIRECTORY}/${name}`, text, mode: 0o755 }));
}

export function secretCopies({ secrets }: DeclaredService): readonly (FileCopy & DeclaredSecret)[] {
  return secrets.map((secret) => ({
    ...secret,
    to: `${SECRETS_DIRECTORY}/${secret.name}`,
    text: secret.value,
    mode: 0o400,
  }));
}

export function secretTimesCopies({ secretTimes: text }: DeclaredService): readonly FileCopy[] {
  return text === undefined ? [] : [{ to: SECRET_TIMES_PATH, text, mode: 0o644 }];
}

/** Lists everything that the container of a service gets. */
export function serviceCopies(service: DeclaredService): readonly FileCopy[] {
  return [scriptCopies, fileCopies, secretTimesCopies, secretCopies].flatMap((list) => list(service));
}

/** Copies each file among `differing` that only scripts read, also to its final place. */
export function listScriptOnlyCopies(
  { files }: DeclaredService,
  differing: ReadonlySet<string>,
): readonly FileCopy[] {
  const traits = new Set(files.find(({ path }) => path === MANIFEST_PATH)?.text.split('\n'));
  return files.flatMap(({ path, deliveredTo, text }) => {
    // Only `install-files` fills in secrets, and sets other owners and modes.
    const asItIs = traits.has(`0644 root none ${path}`) && !text.includes(MARKER);
    if (!asItIs || !differing.has(deliveredTo)) return [];
    return [path, deliveredTo].map((to) => ({ to, text, mode: 0o644 }));
  });
}
