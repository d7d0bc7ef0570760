/** Packs the files of a service for a plan, which has neither secrets nor Terraform's values. */
import { gzipSync } from 'node:zlib';
import { bundleOf } from '../../core/node/bundle';
import { DeclaredService, UNKNOWN } from '../agent/request';

/** Cloud Assistant needs a command for each 8 KiB. */
const MAX_COMPRESSED_BYTES = 256 * 1024;
const JSON_STRING = /("[^"\\]*(?:\\.[^"\\]*)*")/;

/**
 * Returns the standard input of `stage-planned.sh`, or undefined if it is too large.
 * A file with an unknown value counts as unchanged, unless it is JSON, whose readers skip such values.
 * @param differing the paths of the delivered files that are known to differ
 */
export function packPlannedFiles(
  { files, otherStacks }: DeclaredService,
  differing: readonly string[],
): string | undefined {
  const planned = files.flatMap(({ deliveredTo: path, text }) => {
    if (!text.includes(UNKNOWN)) return differing.includes(path) ? { path, text } : [];
    return path.endsWith('.json') ? { path, text: quoteUnknownValues(text) } : [];
  });
  const bundle = bundleOf([...planned, { path: '/input', text: `${otherStacks?.input ?? ''}\n` }]);
  return gzipSync(bundle).length > MAX_COMPRESSED_BYTES ? undefined : bundle;
}

/** Turns the unknown numbers of a JSON text into strings, so that it can be parsed. */
export function quoteUnknownValues(json: string): string {
  // Every second piece is a string.
  return json
    .split(JSON_STRING)
    .map((piece, index) => (index % 2 === 0 ? piece.replaceAll(UNKNOWN, `"${UNKNOWN}"`) : piece))
    .join('');
}
