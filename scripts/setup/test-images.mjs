// Images that the tests need besides the broker and proxy images: the simulator, a current Docker,
// ShellCheck, iptables, Redis, Valkey, and RocketMQ, Kafka and ZooKeeper with their clients.
import { join } from 'node:path';
import { provideImages, provideSeries } from './images.mjs';
import { provideOwnImage } from './own-images.mjs';
import { ROOT } from './paths.mjs';
import { provideCurrentEngine, provideSimulatorImages } from './simulator-images.mjs';
import { provideSshClient } from './ssh-client.mjs';
import { together } from './together.mjs';

const OWN = [
  {
    name: 'cdktf-brokers-test/redis:trixie',
    directory: join(ROOT, 'test/e2e/clients/redis-image'),
    expected: '5 s',
  },
  {
    name: 'cdktf-brokers-test/shellcheck:trixie',
    directory: join(ROOT, 'test/parsers/shellcheck-image'),
    expected: '5 s',
  },
  {
    name: 'cdktf-brokers-test/network-tools:trixie',
    directory: join(ROOT, 'test/e2e/checker/network-tools-image'),
    expected: '5 s',
  },
];
const KAFKA_CLIENT = {
  name: 'cdktf-brokers-test/kafka-client:4.4',
  directory: join(ROOT, 'test/e2e/kafka/client-image'),
  expected: '10 s',
};
const ZOOKEEPER_CLIENT = {
  name: 'cdktf-brokers-test/zookeeper-client:3.10',
  directory: join(ROOT, 'test/e2e/zookeeper/client-image'),
  expected: '10 s',
};
const ROCKETMQ_CLIENT = {
  name: 'cdktf-brokers-test/rocketmq-client:5.5',
  directory: join(ROOT, 'test/e2e/rocketmq/client-image'),
  expected: '10 s',
};

/**
 * Builds a RabbitMQ image that boots with less CPU time, based on the image that setup provided. Resolves to
 * its name, whose last path component is the same as that of the base image.
 */
export async function provideFrugalBroker() {
  const { rabbitmq: image } = await provideImages();
  const name = `cdktf-brokers-test/frugal/${image.split('/').at(-1)}`;
  const directory = join(ROOT, 'test/e2e/support/frugal-broker-image');
  await provideOwnImage('test images', { name, directory, on: image, expected: '3 s' });
  return name;
}

/** Builds the image of `provideFrugalBroker` with the Rust coreutils. Resolves to its name. */
export async function provideRustCoreutilsBroker() {
  const image = await provideFrugalBroker();
  const name = `cdktf-brokers-test/rust-coreutils/${image.split('/').at(-1)}`;
  const directory = join(ROOT, 'test/e2e/support/rust-coreutils-image');
  await provideOwnImage('test images', { name, directory, on: image, expected: '10 s' });
  return name;
}

/** Builds the image of Prometheus's `promtool`. */
export function providePromtool() {
  const [name, directory] = ['cdktf-brokers-test/promtool:forky', join(ROOT, 'test/parsers/promtool-image')];
  return provideOwnImage('test images', { name, directory, suite: 'forky', expected: '10 s' });
}

/** Builds an image with a directory server. Resolves to its name. */
export async function provideLoginServer() {
  const name = 'cdktf-brokers-test/login-server:trixie';
  const directory = join(ROOT, 'test/parsers/login-server-image');
  await provideOwnImage('test images', { name, directory, expected: '10 s' });
  return name;
}

/** Builds the test images that are missing or out of date. */
export async function provideTestImages() {
  const provide = (image) => provideOwnImage('test images', image);
  await provideSshClient();
  await together(
    // Start the longest builds first, so that none is left running alone at the end.
    () => provideSimulatorImages(),
    () => provideCurrentEngine(),
    async () => provide({ ...ROCKETMQ_CLIENT, on: await provideSeries('rocketmq') }),
    async () => provide({ ...KAFKA_CLIENT, on: await provideSeries('kafka') }),
    async () => provide({ ...ZOOKEEPER_CLIENT, on: await provideSeries('zookeeper') }),
    () => provideSeries('valkey'),
    ...OWN.map((image) => () => provide(image)),
  );
}
