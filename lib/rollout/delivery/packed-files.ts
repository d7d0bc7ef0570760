import { gzipSync } from 'node:zlib';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { DeliveredFile } from '../../core/node/bundle';
import { terraformLiteral } from '../../core/terraform/text';

/** Linux takes 128 KiB for one variable of a process; Terraform may pack a little worse than what is reckoned here. */
const MOST_PACKED_BYTES = 125_000;

/**
 * Terraform expression of the texts by path, packed, for a variable of the process that delivers them. It takes them from
 * `shown`, an expression of what the diff has, but for those that are shown there in parts.
 * @throws ValidationError when they are too large for a variable
 */
export function packedFiles(subject: ErrorSubject, files: readonly DeliveredFile[], shown: string): string {
  // What is smaller fits whatever it is.
  if (files.reduce((sum, { text }) => sum + Buffer.byteLength(text), 0) > MOST_PACKED_BYTES / 2)
    assertFits(subject, files);
  const long = files.filter(({ shownAs }) => shownAs !== undefined);
  if (long.length === 0) return `\${base64gzip(jsonencode(${shown}))}`;
  const texts = long.map(({ path, text }) => `${terraformLiteral(path)} = ${terraformLiteral(text)}`);
  return `\${base64gzip(jsonencode(merge(${shown}, { ${texts.join(', ')} })))}`;
}

function assertFits(subject: ErrorSubject, files: readonly DeliveredFile[]): void {
  const bytes = gzipSync(JSON.stringify(files.map(({ text }) => text))).toString('base64').length;
  if (bytes <= MOST_PACKED_BYTES) return;
  throw new ValidationError(
    subject,
    `files of a host must be at most ${MOST_PACKED_BYTES} bytes when they are compressed, got ${bytes}: ` +
      'declare fewer queues, exchanges, bindings or topics, and let clients declare the others',
  );
}
