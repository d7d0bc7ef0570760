/** Compares the files of a container with the declared ones, by their checksums. */
import { createHash } from 'node:crypto';
import { Command, NODE_CERTIFICATE_PATH } from '../../core/model/service';
import { shProgram } from '../../core/node/program';
import { Effect, PutChange } from '../rules/control';
import { Copy } from './copies';
import { RENDERED, STAGED } from './staged-check';

/**
 * Lists the files that `install-files` has installed but the software has not loaded. Exists during a
 * delivery.
 */
export const UNAPPLIED = '/run/brokers/unapplied';

/** Compares files with the sums on standard input. Removes the files and secrets that a killed check left. */
export function comparison(): Command {
  return shProgram('rollout-compare', UNAPPLIED, NODE_CERTIFICATE_PATH, STAGED, RENDERED);
}

/** The differing paths in a container, and whether an earlier delivery is still unapplied. */
export interface Difference {
  readonly paths: ReadonlySet<string>;
  readonly unapplied: boolean;
  /** Whether the container has an inter-node certificate and key. */
  readonly hasInterNodeCertificate: boolean;
}

/** Parses the output of `comparison` for the checksums of `copies`. */
export function differenceIn(printed: string, copies: readonly Copy[]): Difference {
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
