// Images of the servers that run on Java, built from Maven Central and Debian. RocketMQ's official image has a
// shell as its first process, which hears no stop. Kafka's formats its disk by itself and has no Python.
// ZooKeeper's node scripts need Python too.
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { provideBase } from './base-image.mjs';
import { build, inTurn, isBuiltFrom, pruneReplaced } from './docker-build.mjs';
import { fingerprint } from './fingerprint.mjs';
import { ROOT, SETUP, made } from './paths.mjs';
import { SetupError, step } from './report.mjs';
import { atMost } from './together.mjs';

/**
 * Recipes in images/, by the folder's name. `files` are what the engine builds from, beside the archives.
 * `jars` names the list of archives for each release series. stacks/images.ts knows the default `series` too.
 */
const RECIPES = {
  kafka: {
    title: 'Kafka',
    files: ['Dockerfile'],
    series: '4.4',
    jars: { 4.4: 'jars.sha256', 4.3: 'jars-4.3.sha256' },
  },
  rocketmq: {
    title: 'RocketMQ',
    files: ['Dockerfile', 'mend-store.py'],
    series: '5.5',
    jars: { 5.5: 'jars.sha256' },
  },
  zookeeper: { title: 'ZooKeeper', files: ['Dockerfile'], series: '3.9', jars: { 3.9: 'jars.sha256' } },
};
const MIRROR = (process.env.BROKERS_MAVEN_MIRROR || 'https://repo.maven.apache.org/maven2').replace(
  /\/$/,
  '',
);
const SUITE = 'trixie';
const AT_A_TIME = 8;

/** Products whose image is built from Maven Central. */
export const MAVEN_PRODUCTS = Object.keys(RECIPES);

/** Builds one image at a time, so that the second finds the Java runtime's layer in the engine's cache. */
const oneByOne = atMost(1);

/**
 * Builds the image of `product` unless the engine has it as it is described now. Resolves to its name.
 * @param {string} product one of `MAVEN_PRODUCTS`
 * @param {{ registry: boolean, series?: string }} options `registry`: whether one may have the base
 */
export async function provideMavenImage(product, { registry, series = RECIPES[product].series }) {
  const { title, files, jars } = RECIPES[product];
  const name = `cdktf-brokers/${product}:${series}`;
  const recipe = join(ROOT, 'images', product);
  const texts = [...files, jars[series]].map((file) => readFileSync(join(recipe, file), 'utf8'));
  const source = fingerprint(...texts, SUITE);
  if (await isBuiltFrom(name, source)) {
    await step(`images: ${product}`, () => `${name}, built before`);
    return name;
  }
  const base = await provideBase({ registry, suite: SUITE });
  const directory = made(join(SETUP, `${product}-${series}`));
  const list = `images/${product}/${jars[series]}`;
  await step(`images: ${title} from Maven Central`, () => fetchArchives(directory, list), '20 s');
  const work = async () => {
    for (const file of files) copyFileSync(join(recipe, file), join(directory, file));
    await build({ directory, base, source, name, log: `image-${product}-${series}` });
    await pruneReplaced();
  };
  await oneByOne(() => inTurn(() => step(`images: building ${name} on ${base}`, work, '40 s')));
  rmSync(directory, { recursive: true });
  return name;
}

/** Those that an interrupted run has fetched stay. */
async function fetchArchives(directory, list) {
  const left = readFileSync(join(ROOT, list), 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split(/ +/));
  const folder = made(join(directory, 'lib'));
  const fetchNext = async () => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) {
      const [sum, path] = next;
      const file = join(folder, basename(path));
      if (existsSync(file)) continue;
      writeFileSync(`${file}.new`, await archive(path, sum, list));
      renameSync(`${file}.new`, file);
    }
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, fetchNext));
}

async function archive(path, sum, list) {
  const way = 'name a mirror of Maven Central that this machine reaches in BROKERS_MAVEN_MIRROR';
  const url = `${MIRROR}/${path}`;
  const data = await fetch(url)
    .then(async (answer) =>
      answer.ok ? Buffer.from(await answer.arrayBuffer()) : Promise.reject(new Error(answer.status)),
    )
    .catch((error) => {
      throw new SetupError(`${url} could not be fetched (${error.cause?.message ?? error.message}): ${way}`);
    });
  if (createHash('sha256').update(data).digest('hex') === sum) return data;
  throw new SetupError(`${url} is not what ${list} says: ${way}`);
}
