// `npm run images`: provides only the images, for example to hand them to machines with a slow registry.
import { readArguments } from './setup/arguments.mjs';
import { must, run } from './setup/command.mjs';
import { provideEngine } from './setup/engine.mjs';
import { pushIfMissing, specOf } from './setup/image-builder.mjs';
import { OLDER_SERIES, PRODUCTS, provideImages, provideSeries, seriesOf } from './setup/images.mjs';
import { exclusively } from './setup/lock.mjs';
import { runMain, say, step } from './setup/report.mjs';
import { setUp } from './setup/setup.mjs';

const VALKEY_SERIES = seriesOf('valkey');

const HELP = `Usage: npm run images [-- OPTION...]

Puts the images of RabbitMQ and the proxies on the Docker engine, with the builder that a deploy uses. Writes their names
to .setup/images.json, from where the stacks take them. RabbitMQ is pulled where a registry answers, and built from
Debian's packages otherwise.

  --build            build the image of RabbitMQ, although a registry may answer
  --pull             pull the official images, and fail where that can't be done
  --series 3.10      also the image of RabbitMQ of that older release series, ${OLDER_SERIES.join(' or ')}
  --rocketmq         also the image of RocketMQ, which is always built here, from Maven Central
  --kafka            also the image of Kafka, which is always built here, from Maven Central
  --zookeeper        also the image of ZooKeeper, which is always built here, from Maven Central
  --valkey           also the image of Valkey, which is always built here, from Debian's packages
  --valkey-series 8.1
                     also the image of Valkey of that release series, ${VALKEY_SERIES.join(' or ')}
  --monitoring       also the images of the monitoring host and of the exporters, which are always built here
  --push REGISTRY    then push them to REGISTRY, e.g. registry.example.com/brokers, under the names that an environment with
                     \`registry\` pulls, unless the registry has those; an image that you have named keeps the last part of its name;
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
  await provideEngine();
  const { rabbitmq, proxy, rabbitmqVersion } = await provideImages(
    build ? 'build' : pull ? 'pull' : undefined,
  );
  const names = { rabbitmq, proxy };
  if (series !== undefined) names[`rabbitmq ${series}`] = await provideSeries('rabbitmq', series);
  for (const kind of [
    ...PRODUCTS.filter((name) => products[name]),
    ...(monitoring ? ['monitoring', 'exporter'] : []),
  ])
    names[kind] = await provideSeries(kind);
  if (valkeySeries !== undefined)
    names[`valkey ${valkeySeries}`] = await provideSeries('valkey', valkeySeries);
  if (push !== undefined) {
    const registry = push.replace(/\/+$/, '');
    for (const [role, image] of Object.entries(names)) {
      const [kind, line = kind === 'rabbitmq' ? rabbitmqVersion : seriesOf(kind)[0]] = role.split(' ');
      // An image that the user has named must not pass for the package's.
      if (process.env[`BROKERS_${role.toUpperCase()}_IMAGE`]) await pushImage(image, registry);
      else await pushForDeploys(image, specOf(kind, line), registry);
    }
  }
  for (const [role, image] of Object.entries(names)) say(`${role.padEnd(14)}${image}`);
  return 0;
}

async function pushImage(image, registry) {
  const target = `${registry}/${image.split('/').at(-1)}`;
  await step(`pushing ${target}`, async () => {
    await must('docker', ['tag', image, target], `${target} is no name for an image: correct --push`);
    try {
      await must('docker', ['push', target], `${target} could not be pushed: log in with \`docker login\``);
    } finally {
      await run('docker', ['rmi', target]); // removes only this tag; the image keeps its other one
    }
  });
}

/** Pushes the name that the option `registry` selects. */
async function pushForDeploys(image, { name }, registry) {
  await pushIfMissing(
    (architecture) => `${registry}/${name.split('/').at(-1)}-${architecture}`,
    () => Promise.resolve(image),
  );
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
await runMain(async () => {
  await setUp({ engine: false });
  return exclusively('setup of the engine', () => provide(chosen));
});
