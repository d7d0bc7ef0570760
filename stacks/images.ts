import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { IImageSource, Images } from '../lib/core/images';

/** The folder of the project, seen from `stacks` or `dist/stacks`. */
const ROOT = existsSync(join(__dirname, '..', 'package.json'))
  ? join(__dirname, '..')
  : join(__dirname, '..', '..');
/** Images that `npm run images` always builds itself, and names so. */
const ALWAYS_BUILT = {
  kafka: 'cdktf-brokers/kafka:4.4',
  rocketmq: 'cdktf-brokers/rocketmq:5.5',
  valkey: 'cdktf-brokers/valkey:8.1',
  zookeeper: 'cdktf-brokers/zookeeper:3.9',
};
/** Names that `npm run images -- --series` gives to what it builds. */
const BUILT_SERIES = { '3.10': 'cdktf-brokers/rabbitmq:3.10', '4.0': 'cdktf-brokers/rabbitmq:4.0' };
/** Names that `npm run images -- --valkey-series` gives. */
const VALKEY_SERIES = { '8.1': ALWAYS_BUILT.valkey, '9.1': 'cdktf-brokers/valkey:9.1' };

/** Describes images/registry.json. */
interface RegistryNames {
  readonly rabbitmq: string;
  /** Release series of the image `rabbitmq`. */
  readonly rabbitmqVersion: string;
  /** Base of the proxies' image. */
  readonly haproxy: string;
  /** Images of older series of RabbitMQ. */
  readonly series: Readonly<Record<string, string>>;
}

/** Holds what `npm run images` found out about this machine's engine. */
interface NamedImages {
  readonly rabbitmq: string;
  readonly proxy: string;
  /** Release series of the image `rabbitmq`. */
  readonly rabbitmqVersion: string;
}

/** Images by kind of software, those of RabbitMQ for each release series. */
export type SeriesImages = Readonly<{
  rabbitmq: Readonly<Record<string, string>>;
  proxy: string;
  kafka: string;
  rocketmq: string;
  valkey: string;
  zookeeper: string;
}>;

/**
 * The stacks' images as `npm run images` names them where a registry answers: those of the brokers are in the registry that
 * Docker takes by itself, that of the proxies is on the engine where it was built.
 */
export function registryImages(): SeriesImages {
  const { series, haproxy, ...names } = read('images/registry.json') as RegistryNames;
  const [version] = /\d+\.\d+/.exec(lastPart(haproxy)) ?? [];
  return bySeries({ ...names, proxy: `cdktf-brokers/proxy:${version}` }, series);
}

/**
 * Names of the images of `registryImages` after `npm run images -- --push`, which keeps the last part.
 * @param series of RabbitMQ; none where it is not used
 */
export function pushedImages(series = ''): Readonly<Record<keyof SeriesImages, string>> {
  const { rabbitmq, proxy, kafka, rocketmq, valkey, zookeeper } = registryImages();
  return {
    rabbitmq: lastPart(rabbitmq[series] ?? ''),
    proxy: lastPart(proxy),
    kafka: lastPart(kafka),
    rocketmq: lastPart(rocketmq),
    valkey: lastPart(valkey),
    zookeeper: lastPart(zookeeper),
  };
}

/** The images that set-up found or built on this machine; without set-up, those of the registry. */
export function localImages(): IImageSource {
  if (!existsSync(join(ROOT, '.setup', 'images.json')))
    return Images.fromRegistry({ ...registryImages(), valkey: VALKEY_SERIES });
  const { source, ...names } = read('.setup/images.json') as NamedImages & {
    readonly source: 'registry' | 'built';
  };
  return source === 'built'
    ? Images.onEngine({ ...bySeries(names, BUILT_SERIES), valkey: VALKEY_SERIES })
    : Images.fromRegistry({ ...bySeries(names, registryImages().rabbitmq), valkey: VALKEY_SERIES });
}

function bySeries(
  { rabbitmq, proxy, rabbitmqVersion }: NamedImages,
  others: Readonly<Record<string, string>>,
): SeriesImages {
  return { rabbitmq: { ...others, [rabbitmqVersion]: rabbitmq }, proxy, ...ALWAYS_BUILT };
}

function lastPart(name: string): string {
  return name.slice(name.lastIndexOf('/') + 1);
}

function read(path: string): unknown {
  return JSON.parse(readFileSync(join(ROOT, path), 'utf8'));
}
