/** Lets a running service validate its new files, which are staged beside the installed ones. */
import { Command, SCRIPTS_DIRECTORY, ServiceOperations } from '../../../core/model/hosts/service';
import { shellQuote } from '../../../core/node/container-options';
import { Container } from '../service/service-command';
import { FileCopy, copyInto } from './copies';

/** Container folders for files that await their check: as delivered, and rendered with secrets. */
export const STAGED_FOLDER = '/etc/brokers/staged';
export const RENDERED_FOLDER = '/run/brokers/staged';
const CHECK_STAGED = [`${SCRIPTS_DIRECTORY}/check-staged`, STAGED_FOLDER, RENDERED_FOLDER];

/** Copies files and secrets below `STAGED_FOLDER`. The command that reads them also removes them. */
export async function stageFiles(
  { engine, container }: Container,
  copies: readonly FileCopy[],
): Promise<void> {
  const staged = copies
    .filter(({ to }) => to.startsWith('/etc/'))
    .map((copy) => ({ ...copy, to: STAGED_FOLDER + copy.to }));
  await copyInto(engine, container, staged);
}

/** Returns a command that runs `command` with the rendered files in the folder `STAGED_FILES`. */
export function withStagedFiles(command: Command): Command {
  return [...CHECK_STAGED, '', 'ask', ...command];
}

/**
 * Returns the command that checks the files below `STAGED_FOLDER`, or nothing where the service checks none.
 * @param name `upgrade` for another image, whose files the running software cannot judge
 */
export function stagedCheck(operations: ServiceOperations, name: 'check' | 'upgrade'): Command | undefined {
  const { certificates, [name]: args } = operations;
  if (certificates === undefined && args === undefined) return undefined;
  const ofCertificates = certificates === undefined ? [] : [...certificates, 'check', RENDERED_FOLDER];
  return [...CHECK_STAGED, ofCertificates.map(shellQuote).join(' '), name, ...(args ?? [])];
}
