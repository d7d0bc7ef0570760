/** Compares the files of a container with the declared ones, by their checksums. */
import { createHash } from 'node:crypto';
import { Command, NODE_CERTIFICATE_PATH } from '../../../core/model/hosts/service';
import { CONTENTS } from '../../../core/node/archive';
import { Effect, PutChange } from '../../rules/control';
import { inlineScript } from '../engine/inline-script';
import { DeclaredService, UNKNOWN } from '../request';
import { COPIES_DIRECTORY } from '../service/own-scripts';
import { FileCopy } from './copies';
import { RENDERED_FOLDER, STAGED_FOLDER } from './staged-check';

/**
 * Lists the files that `install-files` has installed but the software has not loaded. Exists during a
 * delivery.
 */
export const UNAPPLIED_LIST_PATH = '/run/brokers/unapplied';
/** Stands in place of a path among the differing files, if any script differs. */
export const ALL_SCRIPTS = 'scripts';
/** The scripts shorten checksums to this length, because Cloud Assistant limits their output. */
const SUM_LENGTH = 12;

/** Compares files with the sums on standard input. Removes the files and secrets that a killed check left. */
export function comparison(): Command {
  return inlineScript(
    'rollout-compare',
    UNAPPLIED_LIST_PATH,
    NODE_CERTIFICATE_PATH,
    COPIES_DIRECTORY,
    STAGED_FOLDER,
    RENDERED_FOLDER,
  );
}

/** The differing paths in a container, and whether an earlier delivery is still unapplied. */
export interface Difference {
  readonly paths: ReadonlySet<string>;
  readonly unapplied: boolean;
  /** Whether the container has an inter-node certificate and key. */
  readonly hasInterNodeCertificate: boolean;
}

/** Parses the output of `comparison` for the checksums of `copies`. */
export function differenceIn(printed: string, copies: readonly FileCopy[]): Difference {
  const lines = printed.split('\n');
  const failed = copies.filter((_, index) => lines.at(-1)?.[index] === 'x');
  return {
    paths: new Set(failed.map(({ to }) => to)),
    unapplied: lines.includes('unapplied'),
    hasInterNodeCertificate: lines.includes('node-pair'),
  };
}

/** Returns the `sha256sum` line of a file with `text`. */
export function sumOf(path: string, text: string): string {
  return `${digestOfText(text)}  ${path}`;
}

export function digestOfText(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Parses a line of `install-files`, e.g. `reload /etc/app.conf`. */
export function changeIn(line: string): PutChange {
  const [, effect = 'restart', path = line] = /^(none|reload|restart) (.*)$/.exec(line) ?? [];
  return { effect: effect as Effect, path };
}

/** Leaves out the files with secrets or other values that only Terraform knows. */
export function listComparable<File extends Pick<FileCopy, 'text'>>(files: readonly File[]): readonly File[] {
  return files.filter(({ text }) => !text.includes(UNKNOWN));
}

/** Lists the paths of the `files` whose checksums `output` does not have. */
export function findDiffering(
  files: readonly Pick<FileCopy, 'to' | 'text'>[],
  output: string,
): readonly string[] {
  const sums = new Set(listValues(output, 'sum'));
  return listComparable(files)
    .filter(({ to, text }) => !sums.has(`${digestOfText(text).slice(0, SUM_LENGTH)} ${to}`))
    .map(({ to }) => to);
}

/** Returns the checksum of all scripts together. A comparison would otherwise list a hundred. */
export function sumOfScripts({ scripts }: DeclaredService): string {
  return digestOfText(scripts.flatMap(({ name, text }) => (name === CONTENTS ? [] : text)).join(''));
}

/** Lists `ALL_SCRIPTS` unless `output` has that checksum. */
export function findDifferingScripts(service: DeclaredService, output: string): readonly string[] {
  const line = `${sumOfScripts(service).slice(0, SUM_LENGTH)} ${ALL_SCRIPTS}`;
  return listValues(output, 'sum').includes(line) ? [] : [ALL_SCRIPTS];
}

/** Lists the rest of each line that begins with `key`. */
export function listValues(output: string, key: string): readonly string[] {
  return output.split('\n').flatMap((line) => (line.startsWith(`${key} `) ? line.slice(key.length + 1) : []));
}
