/** Measures plan time as the number of queues grows: for the first plan, and for adding one more queue. */
import { mkdirSync, mkdtempDisposableSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from './command';
import { synthPrograms, terraformProgram } from './machine';
import { Part } from './report';
import { growthExponent, median } from './statistics';
import { SynthesisedLocalStack } from './synthesised-stack';
import { PREFIX } from './names';

const ROUNDS = 3;
const FEWER = 1000;
const MORE = 4000;
const MOST_SECONDS = 20;
const APP = join(__dirname, 'plans-app.js');

/** Measures the plans. Needs the Docker provider and a running engine, but creates nothing on it. */
export async function measurePlans(say: (line: string) => void): Promise<Part> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'brokers-bench-'));
  const first = new Map<number, number[]>([
    [FEWER, []],
    [MORE, []],
  ]);
  const oneMore: number[] = [];
  for (let round = 1; round <= ROUNDS; round++) {
    for (const [queues, seconds] of first) seconds.push(await firstPlan(directory.path, queues));
    oneMore.push(await planOfOneMore(directory.path, MORE));
    say(
      `  round ${round}: first plan ${first.get(MORE)?.at(-1)?.toFixed(1)} s, one queue more ${oneMore.at(-1)?.toFixed(1)} s`,
    );
  }
  const [fewer = [], more = []] = first.values();
  return {
    title: 'Plans',
    method: [
      `Measures the first \`terraform plan\` of the local stack with three brokers and ${number(FEWER)} or ${number(MORE)} queues, each with a binding. Then only the files of the brokers are applied, because nothing else changes with a queue, and their plan is measured with one more queue.`,
    ],
    programs: [...synthPrograms(), await terraformProgram()],
    measurements: [
      { what: `first plan, ${number(FEWER)} queues`, unit: 's', values: fewer },
      { what: `first plan, ${number(MORE)} queues`, unit: 's', values: more },
      { what: `one queue beside ${number(MORE)}`, unit: 's', values: oneMore },
    ],
    figures: [
      bounded(`plan: ${number(MORE)} queues with bindings on three nodes, seconds`, more),
      bounded(`plan: one queue beside ${number(MORE)}, seconds`, oneMore),
      {
        what: `plan: growth exponent from ${number(FEWER)} to ${number(MORE)} queues (1 is linear)`,
        value: growthExponent({ size: FEWER, cost: median(fewer) }, { size: MORE, cost: median(more) }),
        bound: { atMost: 1.15 },
      },
    ],
    remarks: [],
  };
}

function bounded(what: string, seconds: readonly number[]): Part['figures'][number] {
  return { what, value: median(seconds), bound: { atMost: MOST_SECONDS } };
}

async function firstPlan(directory: string, queues: number): Promise<number> {
  return plan(join(await synthesise(directory, queues), 'stacks/local'));
}

async function planOfOneMore(directory: string, queues: number): Promise<number> {
  const files = join(directory, 'files');
  rmSync(files, { recursive: true, force: true });
  mkdirSync(files);
  writeDeliveries(await synthesise(directory, queues), files);
  await terraform(files, 'init');
  await terraform(files, 'apply', '-auto-approve');
  writeDeliveries(await synthesise(directory, queues + 1), files);
  return plan(files);
}

/**
 * Writes a configuration with only the hosts' files as the stack stores them: no containers or provisioners.
 */
function writeDeliveries(output: string, directory: string): void {
  const { shown } = new SynthesisedLocalStack(output).rollOutTexts(`${PREFIX}rabbitmq`);
  const configuration = JSON.stringify({
    resource: { terraform_data: { texts: { triggers_replace: shown } } },
  });
  writeFileSync(
    join(directory, 'main.tf.json'),
    configuration.replace(/\$\{docker_image\.[^}]+\}/g, 'image'),
  );
}

/** Resolves to the output folder. */
async function synthesise(directory: string, queues: number): Promise<string> {
  const cwd = join(directory, String(queues));
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd);
  await must(process.execPath, [APP, String(queues)], { cwd });
  return join(cwd, 'cdktf.out');
}

/** Resolves to the seconds that a plan takes, including printing it. */
async function plan(directory: string): Promise<number> {
  await terraform(directory, 'init');
  const started = performance.now();
  await terraform(directory, 'plan');
  return (performance.now() - started) / 1000;
}

function terraform(directory: string, ...args: readonly string[]): Promise<string> {
  return must(process.env['TERRAFORM_BINARY_NAME'] ?? 'terraform', [...args, '-input=false', '-no-color'], {
    cwd: directory,
    env: { CHECKPOINT_DISABLE: '1' },
  });
}

function number(value: number): string {
  return value.toLocaleString('en');
}
