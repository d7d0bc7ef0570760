import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { zipEntries } from './zip';

/** Each deploy sends the file to every node for its check. On ECS, 6 KiB of it take one command. */
const MAX_ARCHIVE_BYTES = 2 * 1024 * 1024;
/** The description of an Erlang application, in a folder that is named after it. */
const APPLICATION = /^(?<folder>(?<name>\w+)(?:-[\w.+-]+)?)\/ebin\/\k<name>\.app$/;
const REQUIREMENTS = /\{\s*broker_version_requirements\s*,\s*\[([^\]]*)\]/;

/** A plugin's `.ez` file, as read at construction. */
export interface PluginArchive {
  /** Name of the Erlang application in it. */
  readonly name: string;
  /** Series of RabbitMQ that it is for, e.g. `4.2`. Empty when it names none. */
  readonly series: readonly string[];
  /** SHA-256 of the file, as `sha256sum` prints it. */
  readonly sha256: string;
  /** Bytes of the file. */
  readonly base64: string;
}

/** Reads the `.ez` file at `path`. @throws ValidationError when it is missing, too large or not a plugin */
export function readPluginArchive(subject: ErrorSubject, path: string): PluginArchive {
  const bytes = bytesOf(subject, path);
  try {
    return {
      ...applicationIn(bytes),
      sha256: createHash('sha256').update(bytes).digest('hex'),
      base64: bytes.toString('base64'),
    };
  } catch (error) {
    const why = error instanceof RangeError ? 'it is damaged' : (error as Error).message;
    throw new ValidationError(
      subject,
      `the file must be a plugin, got ${path} (${why}): download the .ez file of a release`,
    );
  }
}

function bytesOf(subject: ErrorSubject, path: string): Buffer {
  const status = statSync(path, { throwIfNoEntry: false });
  if (status?.isFile() !== true)
    throw new ValidationError(subject, `there is no file ${resolve(path)}: name the plugin's .ez file`);
  if (status.size <= MAX_ARCHIVE_BYTES) return readFileSync(path);
  throw new ValidationError(
    subject,
    `the file must have at most ${MAX_ARCHIVE_BYTES} bytes, got ${status.size} in ${path}: ` +
      'put the plugin into your image, and use CommunityPlugin.inImage',
  );
}

function applicationIn(bytes: Buffer): Pick<PluginArchive, 'name' | 'series'> {
  const entries = zipEntries(bytes);
  const description = entries.find(({ path }) => APPLICATION.test(path));
  if (description === undefined) throw new Error('it has no NAME-VERSION/ebin/NAME.app');
  const { folder = '', name = '' } = APPLICATION.exec(description.path)?.groups ?? {};
  const outside = entries.find(
    ({ path }) => !path.startsWith(`${folder}/`) || path.split('/').includes('..'),
  );
  if (outside !== undefined) throw new Error(`it has ${JSON.stringify(outside.path)} outside ${folder}`);
  const [, releases = ''] = REQUIREMENTS.exec(description.content.toString().replace(/^\s*%.*$/gm, '')) ?? [];
  return { name, series: [...new Set(releases.match(/(?<=")\d+\.\d+/g))] };
}
