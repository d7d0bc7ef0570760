import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The folder of the package, seen from `lib/products` or `dist/lib/products`. */
const ROOT = join(__dirname, existsSync(join(__dirname, '../../package.json')) ? '../..' : '../../..');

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

/** Images by kind of software, those of RabbitMQ for each release series. */
export type SeriesImages = Readonly<{
  rabbitmq: Readonly<Record<string, string>>;
  proxy: string;
  kafka: string;
  rocketmq: string;
  valkey: string;
  zookeeper: string;
}>;

/** Returns the default image names. Docker Hub has those of RabbitMQ; the others are built from `images`. */
export function registryImages(): SeriesImages {
  const text = readFileSync(join(ROOT, 'images', 'registry.json'), 'utf8');
  const { series, haproxy, rabbitmq, rabbitmqVersion } = JSON.parse(text) as RegistryNames;
  const [version] = /\d+\.\d+/.exec(lastPart(haproxy)) ?? [];
  return {
    rabbitmq: { ...series, [rabbitmqVersion]: rabbitmq },
    proxy: `cdktf-brokers/proxy:${version}`,
    kafka: 'cdktf-brokers/kafka:4.4',
    rocketmq: 'cdktf-brokers/rocketmq:5.5',
    valkey: 'cdktf-brokers/valkey:8.1',
    zookeeper: 'cdktf-brokers/zookeeper:3.9',
  };
}

/**
 * Returns the names of `registryImages` below a registry of one's own. A push keeps the last part of each.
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

function lastPart(name: string): string {
  return name.slice(name.lastIndexOf('/') + 1);
}
