/** The driver of the seeded random walk, for all products. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Product } from '../contract/rows';
import { slowDownTraffic } from '../traffic/pace';
import { readOptions, WalkOptions } from './options';
import { PARTS } from './parts';
import { describeStep, Kind, planWalk } from './plan';
import { takeStep } from './take-step';
import { WalkLog } from './walk-log';
import { WalkedCluster } from './walked-cluster';

/** Each wait and each command has its own limit. */
const NO_LIMIT = 0;
/** A walk whose disturbances keep coming too late would never end. */
const MAX_MISSES_IN_A_ROW = 5;

/** Declares the walk of `product` as a test. */
export function declareWalk(product: Product): void {
  const title = `${product} converges, loses nothing and survives its leader after each step of a random walk`;
  it(title, { timeout: NO_LIMIT }, async () => {
    const options = readOptions(PARTS[product], process.env);
    const deadline = Date.now() + options.minutes * 60_000;
    const log = new WalkLog(join(tmpdir(), `brokers-walk-${product}-${options.seed}.log`));
    const cluster = await WalkedCluster.of(product, log);
    const history: string[] = [];
    slowDownTraffic(2);
    console.log(`The walk of ${product} has the seed ${options.seed}. Its output is in ${log.file}`);
    try {
      await deployFirst(cluster);
      await walk(cluster, options, deadline, history);
    } catch (cause) {
      await cluster.logDiagnosis().catch((error: unknown) => {
        log.write(String(error));
      });
      console.log(log.section);
      const heading = `The walk of ${product} has failed with BROKERS_TEST_SEED=${options.seed}: ${String(cause)}`;
      throw new Error([heading, ...history, `All output is in ${log.file}`].join('\n'), { cause });
    } finally {
      await cluster.deployment.remove();
    }
  });
}

async function deployFirst({ deployment, part, log }: WalkedCluster): Promise<void> {
  log.begin('the first deploy');
  const secrets = (await deployment.succeeds('rotate')).match(/[\w-]+(?= +generated )/g);
  expect(secrets?.sort(), 'the secrets that the walk must rotate').toEqual(Object.keys(part.secrets).sort());
  await deployment.mustApply();
}

/** @param history receives the name of each step when it begins */
async function walk(
  cluster: WalkedCluster,
  options: WalkOptions,
  deadline: number,
  history: string[],
): Promise<void> {
  const plan = planWalk(options.seed, options.kinds);
  const disturbed: Kind[] = [];
  const listMissing = (kinds: readonly Kind[]): Kind[] => kinds.filter((kind) => !disturbed.includes(kind));
  const isComplete = (): boolean =>
    disturbed.length >= options.steps && listMissing(options.required).length === 0;
  let misses = 0;
  do {
    const [step, began] = [plan.next().value, Date.now()];
    const name = `Step ${history.length + 1}: ${describeStep(step)}`;
    history.push(name);
    cluster.log.begin(name);
    const { hitAfter, remedy = 'nothing more', confirmed } = await takeStep(cluster, step);
    if (hitAfter !== undefined) disturbed.push(step.kind);
    const hit = hitAfter === undefined ? 'NOT DISTURBED' : `disturbed after "${hitAfter}"`;
    const seconds = Math.round((Date.now() - began) / 1000);
    console.log(`${name}; ${hit}; converged with ${remedy}; ${confirmed} confirmed, none lost; ${seconds} s`);
    misses = hitAfter === undefined ? misses + 1 : 0;
    expect(misses, 'steps in a row that ended before their disturbance').toBeLessThan(MAX_MISSES_IN_A_ROW);
  } while (!isComplete() && Date.now() < deadline);
  const missing = listMissing(options.kinds).join() || 'none';
  console.log(
    `${disturbed.length} of ${history.length} steps were disturbed. Kinds that were not: ${missing}`,
  );
}
