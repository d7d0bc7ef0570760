// `npm run demo`: deploys a cluster behind a virtual IP on this machine and sends messages through it.
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import * as onServers from './demo-ssh.mjs';
import { readArguments } from './setup/arguments.mjs';
import { run } from './setup/command.mjs';
import { deployStack, destroyStack, readOutputs, valuesOf } from './setup/demo-stack.mjs';
import { mayHaveEngine, provideEngine } from './setup/engine.mjs';
import { exclusively } from './setup/lock.mjs';
import { ROOT, SETUP } from './setup/paths.mjs';
import { SetupError, runMain, say, secondsSince, step } from './setup/report.mjs';
import { removeResources, resourcesOf, summary, unknownTo } from './setup/resources.mjs';
import { setUp } from './setup/setup.mjs';
import { readState, restoreTruncatedState, stateFile, untilUnlocked } from './setup/state.mjs';

/** The available demos, by stack name. */
const DEMOS = {
  local: {
    what: 'three RabbitMQ brokers behind two proxies with a virtual IP',
    network: 'brokers',
    client: 'demo-client',
    needs: {},
    minutes: 1,
    addresses: ({ published, amqp_endpoint, statistics_url }) => ({
      AMQP: `${published.amqp}, which leads to the virtual IP ${amqp_endpoint}`,
      management: `http://${published.management}`,
      HAProxy: moveUrl(statistics_url, published.statistics),
    }),
    logins: (outputs) => ({
      RabbitMQ: [outputs.administrator_name, outputs.administrator_password],
      HAProxy: [outputs.statistics_name, outputs.statistics_password],
    }),
  },
  rocketmq: {
    what: 'RocketMQ on three hosts behind two proxies with a virtual IP, which takes up to 5.3 GiB of memory',
    network: 'rocketmq',
    client: 'demo-rocketmq',
    needs: { products: ['rocketmq'] },
    minutes: 2,
    addresses: ({ published, remoting_endpoint }) => ({
      gRPC: `${published.grpc}, which leads to the virtual IP, for clients of RocketMQ 5`,
      remoting: `${remoting_endpoint}, in the Docker network, for those of RocketMQ 4`,
    }),
    logins: (outputs) => ({
      app: [outputs.app_name, outputs.app_password],
      operator: [outputs.administrator_name, outputs.administrator_password],
    }),
  },
  monitoring: {
    what: 'the same as the first, with monitoring and dashboards, which takes up to 3 GiB of memory',
    network: 'watched-brokers',
    client: 'demo-client',
    needs: {},
    minutes: 6,
    addresses: ({ published, amqp_endpoint }) => ({
      AMQP: `${published.amqp}, which leads to the virtual IP ${amqp_endpoint}`,
      management: `http://${published.management}`,
    }),
    logins: (outputs) => ({
      RabbitMQ: [outputs.administrator_name, outputs.administrator_password],
      dashboard: [outputs.administrator_name, outputs.monitoring_password],
    }),
  },
};
const HELP = `Usage: npm run demo [-- OPTION]

Sets up what is missing on this machine, deploys a stack, waits until it is healthy, sends messages through it, and
prints its addresses, which are ports of 127.0.0.1 that stacks/app.ts sets. Run again, it changes nothing.

  --stack NAME  which one (default local):
${Object.entries(DEMOS)
  .map(([name, { what }]) => `                  ${name.padEnd(10)} ${what}`)
  .join('\n')}
  --platform ssh
                instead of docker: RabbitMQ, a pair and Valkey together on three simulated servers;
                needs Linux with a local Docker engine that runs as root
  --monitoring  short for --stack monitoring; ends with the address of a dashboard
  --passwords   print the user names and passwords of the running demo
  --down        take everything away: containers, network, volumes and the messages in them
  --others      with --down: also remove the demo of another checkout, or one whose state is lost
  --help        print this

Environment
  BROKERS_IMAGES           auto (default), build or pull: where the images come from
  BROKERS_RABBITMQ_IMAGE   use this image for the brokers
  BROKERS_PROXY_IMAGE      use this image for the proxies
  BROKERS_DEBIAN_MIRROR    Debian mirror for images that are built here
  DOCKER_HOST              the Docker engine
  TERRAFORM_BINARY_NAME    terraform or tofu

Exit code: 0 done, 1 failed, 2 wrong usage, 130 interrupted.`;

const {
  monitoring,
  stack = monitoring ? 'monitoring' : 'local',
  ...chosen
} = readArguments(
  HELP,
  {
    stack: { type: 'string' },
    platform: { type: 'string' },
    monitoring: { type: 'boolean' },
    down: { type: 'boolean' },
    others: { type: 'boolean' },
    passwords: { type: 'boolean' },
  },
  ({
    stack: name = 'local',
    monitoring: watched,
    down: away,
    others,
    platform = 'docker',
    passwords: asked,
  }) => {
    if (!['docker', 'ssh'].includes(platform))
      throw new Error(`There is no platform ${platform}: use docker or ssh.`);
    if (platform === 'ssh' && (name !== 'local' || watched || others || asked))
      throw new Error('--platform ssh is a demo of its own, and takes only --down.');
    if (watched && name !== 'local')
      throw new Error('--monitoring is a stack of its own: leave out --stack.');
    if (others && !away) throw new Error('--others goes with --down.');
    if (!Object.hasOwn(DEMOS, name))
      throw new Error(`There is no demo of ${name}: use ${Object.keys(DEMOS).join(' or ')}.`);
  },
);
const demo = DEMOS[stack];
const marker = join(SETUP, `deploying-${stack}`);
/** Returns the command line that runs this demo with `option`. */
const command = (option) =>
  ['npm run --silent demo --', ...(stack === 'local' ? [] : [`--stack ${stack}`]), option].join(' ');

const stackIn = (environment) => ({
  name: stack,
  project: ROOT,
  environment: { ...environment, DEMO_STACK: stack },
});

async function up() {
  const started = performance.now();
  const environment = await setUp(demo.needs);
  await untilUnlocked(stack);
  await restoreTruncatedState(stack);
  await recover();
  await deploy(environment);
  const outputs = await readOutputs(stackIn(environment));
  const client = await run(process.execPath, [join(ROOT, `dist/scripts/${demo.client}.js`)], {
    input: JSON.stringify(outputs),
    output: 'inherit',
  });
  if (client.code !== 0)
    throw new SetupError('The cluster is deployed, but it is not healthy. The reason is printed above.');
  say(`
${listed({ ...demo.addresses(outputs), passwords: command('--passwords'), remove: command('--down') })}

all done in ${secondsSince(started)}`);
  if (outputs.dashboard_url !== undefined)
    say(
      listed({
        overview: moveUrl(outputs.overview_url, outputs.published.pages),
        dashboard: moveUrl(outputs.dashboard_url, outputs.published.pages),
      }),
    );
  return 0;
}

/** Replaces the address and port of `url` with `endpoint`. */
function moveUrl(url, endpoint) {
  return url.replace(/\/\/[^/]+/, `//${endpoint}`);
}

function listed(entries) {
  return Object.entries(entries)
    .map(([name, value]) => `${name.padEnd(11)} ${value}`)
    .join('\n');
}

// The marker file remains after an interruption. It shows that containers missing from the state were created
// by this checkout.
async function deploy(environment) {
  const started = performance.now();
  say(`deploying ${stack} (about ${demo.minutes} min the first time)`);
  writeFileSync(marker, '');
  if (!(await deployStack(stackIn(environment)))) {
    throw new SetupError(
      `The deployment failed, for the reason above. Correct it and run this again, or remove everything with \`${command('--down')}\`.`,
    );
  }
  rmSync(marker);
  say(`deployed in ${secondsSince(started)}`);
}

function passwords() {
  const outputs = valuesOf(readState(stack)?.outputs ?? {});
  if (outputs.administrator_password === undefined)
    throw new SetupError('There is no demo: start it with `npm run demo`.');
  const logins = Object.entries(demo.logins(outputs)).map(([name, login]) => [name, login.join(' / ')]);
  process.stdout.write(`${listed(Object.fromEntries(logins))}\n`);
  return 0;
}

async function down() {
  const state = readState(stack);
  if (!(await mayHaveEngine())) {
    say('nothing to remove: there is no Docker engine on this machine');
    return 0;
  }
  await untilUnlocked(stack);
  const known = (state?.resources ?? []).length > 0;
  if (!known) await provideEngine();
  const foreign = await isOfOthers(state);
  if (known) await destroy();
  const left = await mine();
  if (left.length > 0) {
    if (foreign && !chosen.others) throw ofOthers(left);
    await step(`no Terraform state here knows of ${summary(left)}: removing by label`, () => removeAll(left));
  }
  rmSync(marker, { force: true });
  say(`nothing is left: no container, network or volume of the stack ${stack}`);
  return 0;
}

// A network is labelled with the id of the state that created it, unless an earlier release of this library
// created it.
async function isOfOthers(state) {
  const resources = state?.resources ?? [];
  if (!resources.some(({ type }) => type === 'docker_network')) return !existsSync(marker);
  const ids = resources
    .filter(({ name }) => name.startsWith('docker_preflight_'))
    .flatMap(({ instances }) => instances.map(({ attributes }) => attributes.id));
  const found = await run('docker', [
    ...['network', 'ls', `--filter=label=cdktf-brokers.stack=${stack}`],
    ...[`--filter=label=cdktf-brokers.network=${demo.network}`, '--format={{.Label "cdktf-brokers.state"}}'],
  ]);
  return found.stdout.split('\n').some((owner) => owner !== '' && !ids.includes(owner));
}

// If Terraform cannot destroy the stack, the caller removes the remaining resources by their labels.
async function destroy() {
  try {
    const environment = await setUp(demo.needs);
    say(`destroying ${stack}`);
    await destroyStack(stackIn(environment));
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    say(`Terraform can't run: ${error.message}`);
  }
}

// Removes resources that a killed deploy created but did not record in the state. They would block the next
// one.
async function recover() {
  const unknown = unknownTo(readState(stack), await mine());
  if (unknown.length === 0) return;
  if (!existsSync(marker)) {
    throw ofOthers(unknown);
  }
  await step(`an interrupted run left ${summary(unknown)}: removing`, () => removeAll(unknown));
}

function ofOthers(resources) {
  return new SetupError(
    `This engine runs the demo of another checkout, or ${stateFile(stack)} is lost (${summary(resources)}). Remove it from that checkout, or remove it here, including its messages, with \`${command('--down --others')}\`.`,
  );
}

async function removeAll(resources) {
  const stubborn = await removeResources(resources);
  if (stubborn.length === 0) return;
  const names = stubborn.map(({ kind, name }) => `${kind} ${name}`).join(', ');
  throw new SetupError(`Could not be removed: ${names}. Stop what uses them and run this again.`);
}

const mine = () => resourcesOf({ stack, network: demo.network });

if (chosen.platform === 'ssh')
  await runMain(() => exclusively('demo-ssh', chosen.down ? onServers.down : onServers.up));
else await runMain(() => exclusively('demo', chosen.down ? down : chosen.passwords ? passwords : up));
