/** Chooses the checks for the change of a running service. A roll-out and its plan must run the same ones. */
import { SECRETS_DIRECTORY } from '../../../core/model/hosts/service';
import { secretNamesIn } from '../../../core/model/secrets/secret';
import { SECRET_TIMES_PATH } from '../../../core/model/secrets/secret-times';
import { MANIFEST_PATH } from '../../../core/node/bundle';
import { Difference } from '../files/checksums';
import { DeclaredService } from '../request';

/** What a change does to a running service. */
export interface ChangeEffects {
  readonly needsRestart: boolean;
  readonly imageDiffers: boolean;
}

/** Names members of `ServiceOperations`. */
export interface ChosenChecks {
  /** Whether `fits` checks memory and disk. */
  readonly checksFit: boolean;
  /** The running software cannot check the files for another image, so `upgrade` does. */
  readonly fileCheck: 'check' | 'upgrade';
}

export function chooseChecks({ needsRestart, imageDiffers }: ChangeEffects): ChosenChecks {
  return { checksFit: needsRestart, fileCheck: imageDiffers ? 'upgrade' : 'check' };
}

/**
 * @param settings names of the differing container settings
 * @param paths of the delivered files that are not as declared
 */
export function requiresRestart(
  { files }: Pick<DeclaredService, 'files'>,
  settings: readonly string[],
  paths: ReadonlySet<string>,
): boolean {
  return (
    settings.length > 0 ||
    files.some(({ onChange, deliveredTo }) => onChange === 'restart' && paths.has(deliveredTo))
  );
}

/**
 * Whether only declarations and their secrets differ. If only the manifest does, a file was removed.
 * @param found what differs, apart from the files that only scripts read
 */
export function hasOnlyNewDeclarations({ files, secrets }: DeclaredService, found: Difference): boolean {
  const others = files.filter(({ isDeclarations }) => isDeclarations !== true);
  const inOthers = new Set(others.flatMap(({ text }) => secretNamesIn(text)));
  const declarations = new Set([
    ...files.flatMap((file) => (others.includes(file) ? [] : file.deliveredTo)),
    ...secrets.flatMap(({ name, onChange }) =>
      onChange === 'none' && !inOthers.has(name) ? `${SECRETS_DIRECTORY}/${name}` : [],
    ),
  ]);
  const paths = found.paths.values().filter((path) => path !== MANIFEST_PATH && path !== SECRET_TIMES_PATH);
  const differing = new Set(paths);
  return !found.unapplied && differing.size > 0 && differing.isSubsetOf(declarations);
}

/** @param settings names of the differing container settings, or `all` if the running ones are unknown */
export function mayChangeImage(settings: readonly string[]): boolean {
  return settings.includes('image') || settings.includes('all');
}
