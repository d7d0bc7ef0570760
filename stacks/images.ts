import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { IImageSource, Images } from 'cdktf-brokers';
import { pushedImages, registryImages, SeriesImages } from 'cdktf-brokers/environments';

export { pushedImages, registryImages, type SeriesImages };

/** The folder of the project, seen from `stacks` or `dist/stacks`. */
const ROOT = existsSync(join(__dirname, '..', 'package.json'))
  ? join(__dirname, '..')
  : join(__dirname, '..', '..');
/** Names that `npm run images -- --series` gives to what it builds. */
const BUILT_SERIES = { '3.10': 'cdktf-brokers/rabbitmq:3.10', '4.0': 'cdktf-brokers/rabbitmq:4.0' };
/** Names that `npm run images -- --valkey-series` gives. */
const VALKEY_SERIES = { '8.1': 'cdktf-brokers/valkey:8.1', '9.1': 'cdktf-brokers/valkey:9.1' };

/** Holds what `npm run images` found out about this machine's engine. */
interface NamedImages {
  readonly source: 'registry' | 'built';
  readonly rabbitmq: string;
  readonly proxy: string;
  /** Release series of the image `rabbitmq`. */
  readonly rabbitmqVersion: string;
}

/** Returns the images that set-up found or built on this machine. Without set-up, returns the default names. */
export function localImages(): IImageSource {
  const defaults = { ...registryImages(), valkey: VALKEY_SERIES };
  const file = join(ROOT, '.setup', 'images.json');
  if (!existsSync(file)) return Images.fromRegistry(defaults);
  const { source, rabbitmq, proxy, rabbitmqVersion } = JSON.parse(readFileSync(file, 'utf8')) as NamedImages;
  const others = source === 'built' ? BUILT_SERIES : defaults.rabbitmq;
  const names = { ...defaults, rabbitmq: { ...others, [rabbitmqVersion]: rabbitmq }, proxy };
  return source === 'built' ? Images.onEngine(names) : Images.fromRegistry(names);
}
