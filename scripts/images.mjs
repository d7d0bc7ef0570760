// `npm run images`: the images alone, for instance to hand them to machines behind a slow registry.
import { readArguments } from './setup/arguments.mjs';
import { must, run } from './setup/command.mjs';
import { provideEngine } from './setup/engine.mjs';
import { OLDER_SERIES } from './setup/build-image.mjs';
import { provideImages, provideSeries } from './setup/images.mjs';
import { exclusively } from './setup/lock.mjs';
import { PRODUCTS, VALKEY_SERIES, provideProductImage } from './setup/product-images.mjs';
import { MONITORING_KINDS, provideRecipeImage } from './setup/recipe-images.mjs';
import { runMain, say, step } from './setup/report.mjs';
import { checkSystem } from './setup/system.mjs';

const HELP = `Usage: npm run images [-- OPTION...]

Puts the images of the brokers and the proxies on the Docker engine and writes their names to .setup/images.json, from
where the stacks take them. Without an option: that of the brokers from a registry where one answers, built here of
Debian's packages otherwise. That of the proxies is always built here: Keepalived on the official image of HAProxy where a
registry answers, on Debian otherwise.

  --build            build that of the brokers as well, from the Dockerfile in images/
  --pull             pull what images/registry.json names, and fail where that can't be done
  --series 3.10      as well as the image of RabbitMQ of that older release series, ${OLDER_SERIES.join(' or ')}
  --rocketmq         as well as the image of RocketMQ, which is always built here, from Maven Central
  --kafka            as well as the image of Kafka, which is always built here, from Maven Central
  --zookeeper        as well as the image of ZooKeeper, which is always built here, from Maven Central
  --valkey           as well as the image of Valkey, which is always built here, from Debian's packages
  --valkey-series 9.1
                     as well as the image of Valkey of that release series, ${VALKEY_SERIES.join(' or ')}
  --monitoring       as well as the images of the monitoring host and of the exporters, which are always built here
  --push REGISTRY    then push them to REGISTRY, e.g. registry.example.com/brokers, under the last part of their names;
                     log in to it before (\`docker login\`), and out after it: Docker keeps the password
  --help             print this

BROKERS_RABBITMQ_IMAGE and BROKERS_PROXY_IMAGE name images to use instead, for instance pushed ones.
Exit code: 0 done, 1 failed, 2 wrong usage, 130 interrupted.`;

async function provide({
  build,
  pull,
  push,
  series,
  monitoring,
  'valkey-series': valkeySeries,
  ...products
}) {
  await checkSystem({ linux: true });
  await provideEngine();
  const images = await provideImages(build ? 'build' : pull ? 'pull' : undefined);
  const names = { rabbitmq: images.rabbitmq, proxy: images.proxy };
  if (series !== undefined) names[`rabbitmq ${series}`] = await provideSeries(series, images);
  const registry = images.source === 'registry';
  for (const product of PRODUCTS.filter((name) => products[name]))
    names[product] = await provideProductImage(product, { registry });
  if (valkeySeries !== undefined)
    names[`valkey ${valkeySeries}`] = await provideProductImage('valkey', { registry, series: valkeySeries });
  for (const kind of monitoring ? MONITORING_KINDS : [])
    names[kind] = await provideRecipeImage(kind, { registry });
  if (push !== undefined) {
    for (const image of Object.values(names)) await pushImage(image, push);
  }
  for (const [role, image] of Object.entries(names)) say(`${role.padEnd(14)}${image}`);
  return 0;
}

async function pushImage(image, registry) {
  const target = `${registry.replace(/\/+$/, '')}/${image.split('/').at(-1)}`;
  await step(`pushing ${target}`, async () => {
    await must('docker', ['tag', image, target], `${target} is no name for an image: correct --push`);
    try {
      await must('docker', ['push', target], `${target} could not be pushed: log in with \`docker login\``);
    } finally {
      await run('docker', ['rmi', target]); // the name only, the image has another one
    }
  });
}

const chosen = readArguments(
  HELP,
  {
    build: { type: 'boolean' },
    kafka: { type: 'boolean' },
    monitoring: { type: 'boolean' },
    pull: { type: 'boolean' },
    push: { type: 'string' },
    rocketmq: { type: 'boolean' },
    series: { type: 'string' },
    valkey: { type: 'boolean' },
    'valkey-series': { type: 'string' },
    zookeeper: { type: 'boolean' },
  },
  ({ build, pull, series, 'valkey-series': valkeySeries }) => {
    if (valkeySeries !== undefined && !VALKEY_SERIES.includes(valkeySeries))
      throw new Error(`There is no image of Valkey ${valkeySeries}: use ${VALKEY_SERIES.join(', ')}.`);
    if (build && pull) throw new Error('Use --build or --pull, not both.');
    if (series !== undefined && !OLDER_SERIES.includes(series))
      throw new Error(`There is no image of the series ${series}: use ${OLDER_SERIES.join(', ')}.`);
  },
);
await runMain(() => exclusively('setup', () => provide(chosen)));
