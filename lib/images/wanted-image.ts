import { ErrorSubject, ValidationError } from '../core/model/errors';
import { Mirrors } from './mirrors';

/** Lists the `WantedImage`s of a stack, in its synthesised folder. */
export const IMAGES_FILE = 'images.json';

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
