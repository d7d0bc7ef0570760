/** Decides whether a service can return to its state before a change. */
import { IPreviousState } from '../../rules/control';
import { AgentError } from '../agent-error';
import { Difference } from '../files/checksums';
import { scriptCopies } from '../files/declared-copies';
import { DeclaredService } from '../request';
import { requiresRestart } from './change-checks';
import { Container } from './service-command';
import { ServiceFiles } from './service-files';

/** Container settings that leave the data as it is. Any other, such as the image, allows no way back. */
const REVERSIBLE_SETTINGS: readonly string[] = [
  ...['command', 'environment', 'capabilities', 'healthCheck', 'stopTimeoutSeconds'],
  ...['memoryMiB', 'cpus', 'openFiles'],
];

/** A platform's copy of a service's delivered files, secrets and container settings. */
export interface StateCopy extends Pick<IPreviousState, 'restore' | 'discard'> {
  /** Has at least the lines of those files that match `DeclaredService.storageSettings`. */
  readonly text: string;
  /** Delivers the files and secrets again, and leaves the software running. */
  redeliver(): Promise<void>;
}

/**
 * Whether a change may restart the service, and can be undone. New scripts are an upgrade of this library.
 * The files of an unfinished delivery are not those with which the software has started.
 * @param settings names of the differing container settings
 */
export function isReversibleRestart(
  declared: DeclaredService,
  settings: readonly string[],
  { paths, unapplied }: Difference,
): boolean {
  const { files, restartCauseFiles = [] } = declared;
  const mayRestart =
    requiresRestart(declared, settings, paths) ||
    files.some(({ path, deliveredTo }) => restartCauseFiles.includes(path) && paths.has(deliveredTo));
  const isUpgrade = scriptCopies(declared).some(({ to }) => paths.has(to));
  return (
    mayRestart && !isUpgrade && !unapplied && settings.every((name) => REVERSIBLE_SETTINGS.includes(name))
  );
}

/** Returns undefined if the change has a setting that decides how the data is stored. */
export async function toPreviousState(
  service: Container,
  files: ServiceFiles,
  copy: StateCopy,
): Promise<IPreviousState | undefined> {
  const { engine, container, declared } = service;
  const select = (text: string): string =>
    declared.storageSettings === undefined
      ? ''
      : [...new Set(text.match(new RegExp(`(?<=^|\\0)(?:${declared.storageSettings}).*`, 'gm')))]
          .sort()
          .join('\n');
  if (select(copy.text) !== select(declared.files.map(({ text }) => text).join('\n'))) {
    await copy.discard();
    return undefined;
  }
  const countExits = async (): Promise<number> => {
    try {
      return await engine.countRestarts(container);
    } catch (error) {
      // The health check reports an engine that does not answer.
      if (error instanceof AgentError) return 0;
      throw error;
    }
  };
  const uninstall = async (): Promise<void> => {
    await copy.redeliver();
    await files.install();
    await files.markApplied();
  };
  return { restore: () => copy.restore(), discard: () => copy.discard(), countExits, uninstall };
}
