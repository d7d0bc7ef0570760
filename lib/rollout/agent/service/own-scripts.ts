/**
 * Runs commands with the scripts of this release. A host that has other scripts gets a copy of the archive
 * beside them, since its running programs need the installed ones until a deploy.
 */
import { Command, SCRIPTS_DIRECTORY } from '../../../core/model/hosts/service';
import { CONTENTS, digestOfArchive } from '../../../core/node/archive';
import { CommandResult } from '../engine/engine';
import { copyInto } from '../files/copies';
import { scriptCopies } from '../files/declared-copies';
import { DeclaredService } from '../request';
import { Container } from './service-command';

/** Exists once the entry point has put the first files in place. */
export const STARTED_MARKER_PATH = '/run/brokers/started';
/** Has a folder for each archive that a command has brought. */
export const COPIES_DIRECTORY = '/opt/brokers/archives';
/** The exit code of a command that has not run, since the container has other scripts. */
export const OTHER_ARCHIVE = 97;
/** Runs its further arguments if the folder $0 has the archive $1. A new container may still be unpacking. */
const IF_PRESENT =
  `{ read -r found <"$0/${CONTENTS}"; } 2>/dev/null; ` +
  `[ "$found" = "$1" ] || [ ! -e ${STARTED_MARKER_PATH} ] || exit ${OTHER_ARCHIVE}; shift; exec "$@"`;

const QUOTED_CHECK = new RegExp(`sh -c '${RegExp.escape(IF_PRESENT)}' \\S+ \\S+ `);

const transfers = new WeakMap<DeclaredService, Promise<void>>();

/** Runs `command` in the container. @throws AgentError if the archive cannot be copied */
export function execScript(
  service: Container,
  command: Command,
  options: { readonly input?: string | Buffer; readonly limitSeconds?: number } = {},
): Promise<CommandResult> {
  return withOwnScripts(service, command, (words) => service.engine.exec(service.container, words, options));
}

/** Like `execScript`, for a command whose arguments or output may be secret. */
export function execSecretScript(
  service: Container,
  command: Command,
  limitSeconds?: number,
): Promise<CommandResult> {
  const { engine, container } = service;
  return withOwnScripts(service, command, (words) => engine.execSecret(container, words, limitSeconds));
}

/** Like `execScript`, but `run` sends the command. It may be called again, but the command runs only once. */
export async function withOwnScripts(
  service: Container,
  command: Command,
  run: (command: Command) => Promise<CommandResult>,
): Promise<CommandResult> {
  if (!command.some((word) => word.includes(SCRIPTS_DIRECTORY))) return run(command);
  return (await runInFolder(service, command, run)).result;
}

/** Returns a shell line without the check of the archive, for people to read. */
export function omitArchiveCheck(line: string): string {
  return line.replace(QUOTED_CHECK, '');
}

/** Returns `command` with the paths that the scripts have in the container. */
export async function locateScripts(service: Container, command: Command): Promise<Command> {
  const { engine, container } = service;
  const { folder } = await runInFolder(service, ['true'], (words) => engine.exec(container, words));
  return command.map((word) => relocate(word, folder));
}

async function runInFolder(
  service: Container,
  command: Command,
  run: (command: Command) => Promise<CommandResult>,
): Promise<{ readonly folder: string; readonly result: CommandResult }> {
  const digest = digestOfArchive(service.declared.scripts);
  if (digest === undefined) return { folder: SCRIPTS_DIRECTORY, result: await run(command) };
  const attempt = async (folder: string) => ({
    folder,
    result: await run([
      'sh',
      '-c',
      IF_PRESENT,
      folder,
      digest,
      ...command.map((word) => relocate(word, folder)),
    ]),
  });
  const copy = `${COPIES_DIRECTORY}/${digest}`;
  for (const folder of [SCRIPTS_DIRECTORY, copy]) {
    const attempted = await attempt(folder);
    if (attempted.result.code !== OTHER_ARCHIVE) return attempted;
  }
  await transfer(service, copy);
  return attempt(copy);
}

/** Commands that begin together share one transfer. */
function transfer({ engine, container, declared }: Container, folder: string): Promise<void> {
  const copies = scriptCopies(declared).map(({ to, text, mode }) => ({
    to: relocate(to, folder),
    text: relocate(text, folder),
    mode,
  }));
  const running =
    transfers.get(declared) ?? copyInto(engine, container, copies).finally(() => transfers.delete(declared));
  transfers.set(declared, running);
  return running;
}

function relocate(text: string, folder: string): string {
  return text.replaceAll(SCRIPTS_DIRECTORY, folder);
}
