// `npm run demo:prod`: deploys the cloud environment to the simulator on this machine, then rolls out a
// change under load.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { performance } from 'node:perf_hooks';
import { readArguments } from './setup/arguments.mjs';
import { run } from './setup/command.mjs';
import { deployStack, readOutputs } from './setup/demo-stack.mjs';
import { mayHaveEngine, provideEngine } from './setup/engine.mjs';
import { exclusively } from './setup/lock.mjs';
import { ROOT, SETUP, made } from './setup/paths.mjs';
import { SetupError, runMain, say, secondsSince, step } from './setup/report.mjs';
import { setUp } from './setup/setup.mjs';

const STACK = 'prod';
/** A separate name and subnet, so that it does not conflict with a simulator that is already running. */
const SIMULATOR = { name: 'demo-prod', subnet: '172.27.0.0/16' };
const FOLDER = join(SETUP, 'demo-prod');
const STATE = join(FOLDER, 'simulator');
const ENVIRONMENT = join(FOLDER, 'environments/prod.yaml');
const MARKER = join(FOLDER, 'publishing');
const NEEDED_GIB = 6;
const HELP = `Usage: npm run demo:prod [-- OPTION]

Deploys the stack "${STACK}" of Alibaba Cloud on this machine, without an account: starts the simulator, deploys three
RabbitMQ brokers on machines of their own behind a load balancer, with one machine out of stock at first, deploys again, sends
messages through it, and rolls a changed setting over the brokers while messages flow. Run again, it deploys what has changed in its settings and rolls another change.

Needs ${NEEDED_GIB} GiB of free memory and two cores, and takes about 10 minutes the first time, 5 later.

  --down   take everything away: machines, disks, the messages in them and the simulator
  --help   print this

Exit code: 0 done, 1 failed, 2 wrong usage, 130 interrupted.`;

/**
 * The settings as they would be written for the real cloud. The simulator overrides what differs here through
 * environment variables.
 */
const SETTINGS = `# Settings of the demo: change them and run it again. All of them are explained in docs/environments.md.
region: cn-hangzhou
zones: [cn-hangzhou-h, cn-hangzhou-i, cn-hangzhou-j]
instanceType: ecs.g8i.large
image: ubuntu_24_04_x64_20G_alibase_20260828.vhd
os: ubuntu-24.04
registry: acme-registry-vpc.cn-hangzhou.cr.aliyuncs.com/brokers
clients: [10.0.0.0/8]
deletionProtection: false
clusters:
  rabbitmq:
    product: rabbitmq
    slot: 1
    frontEnd: slb
    queues: { orders: {} }
    memoryMiB: 1024
    heartbeatSeconds: 60
`;

async function up() {
  const started = performance.now();
  say(
    `needs ${NEEDED_GIB} GiB of free memory and two cores, and takes about 10 min the first time, 5 min later`,
  );
  if (!existsSync(STATE)) assertMemory();
  const environment = await setUp({ simulator: true });
  writeProject();
  const simulator = await commands();
  let isNew = false;
  await step('simulator', async () => {
    const { machines } = await simulator.start(STATE, SIMULATOR, environment);
    isNew = machines.length === 0;
    return isNew ? 'runs' : `runs, with ${machines.length} machines`;
  });
  const variables = { ...environment, ...simulator.variablesOf(STATE, FOLDER) };
  const stack = { name: STACK, project: FOLDER, environment: { ...variables, DEMO_STACK: STACK } };
  if (isNew) await deployShortOfOne(simulator, stack);
  await deploy(stack);
  const outputs = Object.fromEntries(
    Object.entries(await readOutputs(stack)).map(([name, value]) => [name.replace(/^rabbitmq_/, ''), value]),
  );
  await client(
    'demo-client',
    outputs,
    'The brokers are deployed, but they are not healthy. The reason is printed above.',
  );
  await rollChange(stack, outputs);
  const { loadBalancers, machines } = await simulator.ask(STATE, { ask: 'status' });
  const folder = relative(process.cwd(), STATE);
  say(`
AMQP            ${outputs.amqp_endpoint} (${loadBalancers.map(({ id }) => id).join(', ')})
management      ${outputs.management_urls.join('\n                ')}

What to try next
  look          npx simulator status --folder ${folder}
  into one      docker exec -it ${machines[0]?.container} bash
  a power cut   npx simulator power-cut ${machines.at(-1)?.name} --folder ${folder}
  a setting     change ${relative(process.cwd(), ENVIRONMENT)}, then run this again
  sold out      npx simulator fault no-stock --folder ${folder}, then hosts: 5 and this again
  remove        npm run demo:prod -- --down

all done in ${secondsSince(started)}`);
  return 0;
}

function assertMemory() {
  // Without this file the simulator cannot run either, which the set-up explains.
  if (!existsSync('/proc/meminfo')) return;
  const [, available = '0'] = /^MemAvailable: +(\d+) kB$/m.exec(readFileSync('/proc/meminfo', 'utf8')) ?? [];
  const gib = Number(available) / 1024 ** 2;
  if (gib >= NEEDED_GIB) return;
  throw new SetupError(
    `Three machines need ${NEEDED_GIB} GiB of free memory, and ${gib.toFixed(1)} GiB are free: end other programs first.`,
  );
}

/** Uses a separate folder, so that the environments of this checkout and their state are not touched. */
function writeProject() {
  made(join(FOLDER, 'environments'));
  const app = `node --disable-warning=DEP0044 ${join(ROOT, 'dist/stacks/main.js')}`;
  const project = { language: 'typescript', app, projectId: 'demo-prod', sendCrashReports: 'false' };
  writeFileSync(join(FOLDER, 'cdktf.json'), JSON.stringify(project));
  if (!existsSync(ENVIRONMENT)) writeFileSync(ENVIRONMENT, SETTINGS);
}

/** Imports the simulator's commands. They exist only after setup has compiled them. */
function commands() {
  return import(join(ROOT, 'dist/simulator/lib/process/commands.js'));
}

async function deploy(stack) {
  const started = performance.now();
  say(`deploying ${STACK}`);
  if (!(await deployStack(stack))) {
    throw new SetupError(
      'The deployment failed, for the reason above. Correct it and run this again, or remove everything with `npm run demo:prod -- --down`.',
    );
  }
  say(`deployed in ${secondsSince(started)}`);
}

/**
 * Runs a deploy that fails because the cloud is out of stock for one machine. The other machines are created,
 * and the next deploy continues with them.
 */
async function deployShortOfOne(simulator, stack) {
  await simulator.ask(STATE, { ask: 'fault', fault: { kind: 'no-stock', times: 1 } });
  say(`deploying ${STACK} while the cloud has no machine for one of the three brokers, which fails:`);
  await deployStack(stack);
  await simulator.ask(STATE, { ask: 'clear-faults' });
  say('repeating the deploy continues where it failed:');
}

/** Changes a setting that causes a rolling restart of the brokers, while clients publish and consume. */
async function rollChange(stack, outputs) {
  const before = readFileSync(ENVIRONMENT, 'utf8');
  const seconds = /^ +heartbeatSeconds: 30$/m.test(before) ? 60 : 30;
  writeFileSync(ENVIRONMENT, before.replace(/(?<=^ +heartbeatSeconds: )\d+$/m, String(seconds)));
  say(`changing heartbeatSeconds to ${seconds} while messages flow: broker after broker restarts`);
  writeFileSync(MARKER, '');
  const traffic = client(
    'demo-traffic',
    { file: MARKER, outputs },
    'Confirmed messages are missing after the change.',
  );
  try {
    await deploy(stack);
  } finally {
    rmSync(MARKER, { force: true });
    await traffic;
  }
}

async function client(name, input, sentence) {
  const { code } = await run(process.execPath, [join(ROOT, `dist/scripts/${name}.js`)], {
    input: JSON.stringify(input),
    output: 'inherit',
  });
  if (code !== 0) throw new SetupError(sentence);
}

async function down() {
  if (!(await mayHaveEngine())) {
    say('nothing to remove: there is no Docker engine on this machine');
    return 0;
  }
  await provideEngine();
  await setUp({ terraform: false });
  const { remove } = await commands();
  await step('removing machines, disks and the simulator', () => remove(STATE, SIMULATOR));
  rmSync(FOLDER, { recursive: true, force: true });
  say(`nothing is left: no container, network, volume or file of the stack ${STACK}`);
  return 0;
}

const chosen = readArguments(HELP, { down: { type: 'boolean' } });
await runMain(() => exclusively('demo-prod', chosen.down ? down : up));
