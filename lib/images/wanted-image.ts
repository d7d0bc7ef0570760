import { ErrorSubject, ValidationError } from '../core/model/errors';
import { Mirrors } from './mirrors';
import { ImageOrder } from './order';

/** Lists the `WantedImage`s of a stack, in its synthesised folder. */
export const IMAGES_FILE = 'images.json';
/** Lists the `CarriedImage`s of a stack, in its synthesised folder. */
export const CARRIED_FILE = 'machine-images.json';

/** A host with a dot or a port, and a path below it. */
const REGISTRY = /^(?:localhost|[\w-]+(?=[.:]))(?:\.[\w-]+)*(?::\d+)?(?:\/[a-z0-9]+(?:[._-]+[a-z0-9]+)*)*$/;

/** An image that machines run. */
export interface WantedImage {
  /** The name that the machines know it by. */
  readonly name: string;
  readonly kind: string;
  readonly series: string;
  /** Processor of the machines, as Docker names it. */
  readonly architecture: string;
  readonly mirrors: Mirrors;
}

/** An image that a deploy carries to machines, which need no registry for it. */
export interface CarriedImage {
  /** The name that the machines know it by. */
  readonly name: string;
  /** Is absent for an image that the user has named. */
  readonly order?: ImageOrder;
  /** Whether the deployer's engine pulls a named image that it lacks. */
  readonly pulls: boolean;
  readonly mirrors: Mirrors;
}

/** A file for `docker load`. */
export interface ImageArchive {
  readonly path: string;
  /** The name in the file, by the name that the machines know an image by. */
  readonly names: Record<string, string>;
}

/** Where the deployer has the images that it carries. */
export interface IImageStore {
  /** Writes an archive for `docker load` to `path`. Resolves to the name in it of each image. */
  save(images: readonly CarriedImage[], architecture: string, path: string): Promise<Record<string, string>>;
}

/** @throws ValidationError unless `registry` can stand before the name of an image */
export function assertRegistry(subject: ErrorSubject, option: string, registry: string): void {
  if (REGISTRY.test(registry)) return;
  // An address may hold a password.
  const given = registry.includes('@') ? 'one with a login' : `"${registry}"`;
  throw new ValidationError(
    subject,
    `${option} must be a host and a namespace, got ${given}: write e.g. acme-registry.cn-hangzhou.cr.aliyuncs.com/brokers`,
  );
}
