import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { IImageSource, Images } from 'cdktf-brokers';

/** The folder of the project, seen from `stacks` or `dist/stacks`. */
const ROOT = existsSync(join(__dirname, '..', 'package.json'))
  ? join(__dirname, '..')
  : join(__dirname, '..', '..');

/** Holds what set-up has written to `.setup/images.json`. */
interface NamedImages {
  readonly rabbitmq: string;
  readonly proxy: string;
  /** Release series of the image `rabbitmq`. */
  readonly rabbitmqVersion: string;
  /** The package's images by kind and release series. */
  readonly bySeries: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/**
 * Returns the images that set-up has put on the local Docker engine. Without set-up, the package provides them.
 */
export function localImages(): IImageSource {
  const file = join(ROOT, '.setup', 'images.json');
  if (!existsSync(file)) return Images.fromRegistry({});
  const { rabbitmq, proxy, rabbitmqVersion, bySeries } = JSON.parse(
    readFileSync(file, 'utf8'),
  ) as NamedImages;
  const brokers = { ...bySeries['rabbitmq'], [rabbitmqVersion]: rabbitmq };
  return Images.onEngine({ ...bySeries, rabbitmq: brokers, proxy });
}
