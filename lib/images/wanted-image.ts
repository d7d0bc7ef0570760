import { ErrorSubject, ValidationError } from '../core/model/errors';
import { BuildSpec } from './build-spec';
import { Mirrors } from './mirrors';

/** Lists the `WantedImage`s of a stack, in its synthesised folder. */
export const IMAGES_FILE = 'images.json';
/** Lists the `TransferredImage`s of a stack, in its synthesised folder. */
export const TRANSFERRED_FILE = 'machine-images.json';

/** A host with a dot or a port, and a path below it. */
const REGISTRY = /^(?:localhost|[\w-]+(?=[.:]))(?:\.[\w-]+)*(?::\d+)?(?:\/[a-z0-9]+(?:[._-]+[a-z0-9]+)*)*$/;

/** An image that machines run. */
export interface WantedImage {
  /** The name that the machines use for it. */
  readonly name: string;
  /** Undefined for a user's image that `images --push` leaves alone. */
  readonly order?: BuildSpec;
  /** The machines' CPU architecture, as Docker names it. */
  readonly architecture: string;
  readonly mirrors: Mirrors;
}

/** An image that a deploy transfers to machines, so that they need no registry. */
export interface TransferredImage {
  /** The name that the machines use for it. */
  readonly name: string;
  /** Undefined for an image that the user has named. */
  readonly order?: BuildSpec;
  /** Set for an image of the package that is pulled from the user's registry instead of being built. */
  readonly pushCommand?: string;
  /** Set if `isOfficialByDefault`, so that it must not replace Debian's build. */
  readonly keepsSource?: true;
  /** Whether the local engine pulls a named image if it is missing. */
  readonly pulls: boolean;
  readonly mirrors: Mirrors;
}

/** A file for `docker load`. */
export interface ImageArchive {
  readonly path: string;
  /** Maps the name that the machines use for each image to its name in the file. */
  readonly names: Record<string, string>;
}

/** The local source of the images that a deploy transfers. */
export interface IImageStore {
  /** Writes an archive for `docker load` to `path`. Resolves to each image's name in the archive. */
  save(
    images: readonly TransferredImage[],
    architecture: string,
    path: string,
  ): Promise<Record<string, string>>;
}

/**
 * @throws ValidationError unless `registry` is a valid prefix for an image name
 */
export function assertRegistry(subject: ErrorSubject, option: string, registry: string): void {
  if (REGISTRY.test(registry)) return;
  // The error omits an address with credentials, since it may hold a password.
  const given = registry.includes('@') ? 'one with credentials' : `"${registry}"`;
  throw new ValidationError(
    subject,
    `${option} must be a host and a namespace, got ${given}: write e.g. acme-registry.cn-hangzhou.cr.aliyuncs.com/brokers`,
  );
}
