// Installs conda-forge packages, if micromamba is available.
import { run, which } from './command.mjs';

const PROGRAM = 'micromamba';
const LIMIT_SECONDS = 180;

/** Returns whether micromamba is on PATH. */
export const hasCondaForge = () => which(PROGRAM) !== undefined;

/** Unpacks a package without its dependencies into an empty folder, if the package is available. */
export function unpack(name, version, directory) {
  return install(name, version, directory, ['--no-deps']);
}

/** Installs a package with its dependencies into an empty folder, if the package is available. */
export function install(name, version, directory, options = []) {
  return run(
    PROGRAM,
    [
      ...['create', '--yes', '--quiet', '--no-rc', ...options, '--prefix', directory],
      ...['--override-channels', '--channel', 'conda-forge', `${name}=${version}`],
    ],
    { output: 'conda-forge', timeoutSeconds: LIMIT_SECONDS },
  );
}
