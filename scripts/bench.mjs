// `npm run bench`: measures this project against its baselines and prints the ratios.
import { join } from 'node:path';
import { readArguments } from './setup/arguments.mjs';
import { run } from './setup/command.mjs';
import { exclusively } from './setup/lock.mjs';
import { ROOT } from './setup/paths.mjs';
import { runMain } from './setup/report.mjs';
import { setUp } from './setup/setup.mjs';

const PARTS = [
  'synth',
  'prod',
  'plans',
  'diff',
  'status',
  'status-products',
  'status-ecs',
  'queues',
  'redelivery',
  'deploy',
  'users',
  'newcomer',
  'demo',
  'servers',
  'boot',
  'day-two',
  'throughput',
  'monitoring',
  'idle',
  'backup',
  'rocketmq',
  'rocketmq-flush',
  'rocketmq-idle',
  'kafka',
];
/** Parts that run only on request. `full` stands for all of them. */
const FULL = ['full-valkey', 'full-rabbitmq', 'full-kafka', 'full-rocketmq', 'rolling'];
/** Parts that need no Docker engine. */
const PROCESSES = ['synth', 'prod'];
const HELP = `Usage: npm run bench [-- OPTION]

Sets up what is missing on this machine, measures, prints each figure as a ratio with its bound, and takes away what it
started. Containers, network and volumes are called brokers-bench-…; a running demo is left alone. Measure on a machine
that does nothing else.

  --only PART   measure one part only; may be given several times
                  synth        the cost of a synth from 3 to 300 nodes (1 min)
                  prod         a synth of environments/prod.yaml; bytes of user data; needs Terraform (1 min)
                  plans        terraform plan with 1,000 and 4,000 queues, and of one queue more (5 min)
                  diff         an empty cdktf diff against that of a stack with one Docker resource (3 min)
                  status       status of five hosts on Docker (1 min)
                  status-products  status against a synth, for each product (6 min)
                  status-ecs   the Cloud Assistant commands of one status (2 min)
                  queues       status and a rolling restart with 100 and 1,000 quorum queues (6 min)
                  redelivery   the disk space of a message that returns for ever, in three RabbitMQ series (8 min)
                  deploy       cdktf deploy against plain docker run of the same containers (5 min)
                  users        a first deploy with 10,000 users against one with 1,000 (6 min)
                  newcomer     an install, and the first cluster without a registry (5 min)
                  demo         the first demo of a new clone; needs root (3 min)
                  servers      everyday changes on three servers against an Ansible playbook (10 min); needs PyPI
                  boot         machines with the user data of prod, from power-on until all serve (3 min)
                  day-two      restarts, growth and shrinking of such machines while messages flow (10 min)
                  throughput   through our proxies, a minimal HAProxy, and directly (10 min); needs Java and Maven
                  rocketmq     RocketMQ through its proxies and directly (10 min)
                  rocketmq-flush  its throughput with and without flushing (5 min)
                  rocketmq-idle  its CPU without clients (4 min)
                  monitoring   throughput with and without it, and a scrape of 2,000 queues (12 min); needs Java and Maven
                  idle         the CPU of RabbitMQ without clients, with and without monitoring and backups (7 min)
                  backup       a backup of 100 MB and of 1 GB of Valkey, under a writer (5 min)
                  kafka        Kafka's deploy, and its throughput against a cluster set up by hand (5 min)
                  full         routine operations on clusters of production size; runs only on request, and needs
                               16 GiB of memory, 40 GB of disk, Java and Maven. For one product:
                               ${FULL.slice(0, -1).join(', ')}
                  rolling      a rolling change of these clusters against a script (25 min); a part of full
  --size FACTOR multiply the sizes of full, e.g. by 0.5 on a small machine
  --write       put the result into docs/figures.md as well
  --help        print this

Exit code: 0 all targets met, 1 a target missed or a failure, 2 wrong usage, 130 interrupted.`;

async function bench({ only: named = PARTS, size = '1', write }) {
  const only = named.flatMap((part) => (part === 'full' ? FULL : part));
  const environment = await setUp({
    engine: only.some((part) => !PROCESSES.includes(part)),
    addresses: true,
    terraform: only.some((part) => part !== 'synth'),
    simulator: ['status-ecs', 'demo', 'servers', 'boot', 'day-two'].some((part) => only.includes(part)),
    // The test images include the RocketMQ and Kafka clients.
    tests: only.some((part) => /rocketmq|kafka|rolling/.test(part)),
  });
  const { code } = await run(
    process.execPath,
    [join(ROOT, 'dist/bench/main.js'), ...only, `--size=${size}`, ...(write ? ['--write'] : [])],
    { env: environment, output: 'inherit' },
  );
  return code;
}

const chosen = readArguments(
  HELP,
  { only: { type: 'string', multiple: true }, size: { type: 'string' }, write: { type: 'boolean' } },
  ({ only = [], size }) => {
    const known = [...PARTS, 'full', ...FULL];
    const unknown = only.find((part) => !known.includes(part));
    if (unknown !== undefined) throw new Error(`There is no part ${unknown}: use ${known.join(', ')}.`);
    if (size === undefined) return;
    if (!(Number(size) > 0 && Number.isFinite(Number(size))))
      throw new Error(`--size must be a number above 0, got ${size}.`);
    if (only.length === 0 || only.some((part) => PARTS.includes(part)))
      throw new Error('--size applies only to full clusters: use it with --only full.');
  },
);
await runMain(() => exclusively('bench', () => bench(chosen)));
