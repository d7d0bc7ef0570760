/** Checks that a cluster has reached its program, with no more help than the walk allows. */
import { expect } from 'vitest';
import { GroupStatus } from '../../../lib/rollout/agent/health/group-status';
import { eventually, must } from '../../../scripts/command';
import { dockerSite } from '../contract/docker-site';
import { GUESTS, Step } from './plan';
import { Command, WalkedCluster } from './walked-cluster';

const HEALTHY_SECONDS = 180;
const ASK_EVERY_MILLISECONDS = 2000;
/** A plan warns instead of comparing if a busy host answers too late. */
const PLANS = 3;
/** Advice that changes nothing, and so means waiting. */
const READS_ONLY = /npx cdktf-brokers (?:logs|status|versions)\b/;

/** Runs `status`. Resolves to its advice, or to nothing if all is healthy and matches the code. */
async function askForAdvice({ deployment, log }: WalkedCluster): Promise<readonly string[] | undefined> {
  const { code, stdout } = await deployment.brokers('status', '--json');
  const { groups, advice } = JSON.parse(stdout) as { groups: GroupStatus[]; advice: string[] };
  const states = groups.map(({ name, state }) => `${name} is ${state}`);
  const problems = groups.flatMap(({ hosts, drift = [] }) => [
    ...hosts.flatMap(({ host, problem }) => (problem === undefined ? [] : `${host}: ${problem}`)),
    ...drift,
  ]);
  log.write([`status has ended with ${code}: ${states.join(', ')}`, ...problems, ...advice].join('\n  '));
  return code === 0 && groups.every(({ state }) => state === 'healthy') ? undefined : advice;
}

/** Waits until `status` says healthy, without doing anything for it. */
export async function awaitHealth(cluster: WalkedCluster): Promise<void> {
  const isHealthy = async (): Promise<true | undefined> =>
    (await askForAdvice(cluster)) === undefined || undefined;
  await eventually('status says healthy', HEALTHY_SECONDS, isHealthy, ASK_EVERY_MILLISECONDS);
}

/**
 * Waits until `status` says healthy or prints a command that changes something, and runs the most urgent one.
 * @returns the command that it has run, if any
 */
export async function followAdvice(cluster: WalkedCluster): Promise<string | undefined> {
  const ask = async (): Promise<{ readonly line?: string } | undefined> => {
    const advice = await askForAdvice(cluster);
    if (advice === undefined) return {};
    const line = advice.filter((each) => each.includes('npx ') && !READS_ONLY.test(each)).at(-1);
    return line === undefined ? undefined : { line };
  };
  const { line } = await eventually('health or advice', HEALTHY_SECONDS, ask, ASK_EVERY_MILLISECONDS);
  if (line === undefined) return undefined;
  const printed = line.slice(line.lastIndexOf('npx '));
  await cluster.mustRun(await parseCommand(printed));
  await awaitHealth(cluster);
  return printed;
}

/** Splits a printed command as a shell would. */
async function parseCommand(printed: string): Promise<Command> {
  const [, program, ...args] = (await must('sh', '-c', `printf '%s\\n' ${printed}`)).split('\n');
  return program === 'cdktf' ? 'terraform' : args;
}

/** Expects a plan without changes. Resolves to whether it also has no warning. */
async function planQuietly({ deployment, log }: WalkedCluster): Promise<boolean> {
  const { output } = await deployment.plan();
  const [isEmpty, warns] = [output.includes('No changes.'), output.includes('Warning:')];
  log.write(isEmpty && !warns ? 'the diff is empty' : output);
  if (!isEmpty) throw new Error('the diff is not empty');
  return !warns;
}

export async function expectEmptyDiff(cluster: WalkedCluster): Promise<void> {
  for (let count = 0; count < PLANS; count++) if (await planQuietly(cluster)) return;
  throw new Error('the diff has a warning');
}

/** Asks the servers themselves whether they have what the step has changed, or reverted. */
export async function expectEffect(cluster: WalkedCluster, { kind, program }: Step): Promise<void> {
  const { deployment, part, hosts } = cluster;
  const { row, settings } = deployment;
  if (kind === 'setting') {
    const site = dockerSite(settings.product, settings.subnet);
    const servers = await Promise.all(hosts.map((host) => site.serverOf(`${host}${part.servers[0]}`)));
    const values = await row.valuesOf({ administrator: await cluster.loginOf(), servers });
    expect(values, 'the setting of each server').toEqual(hosts.map(() => settings.value));
  } else if (kind === 'declarations') {
    for (const user of GUESTS)
      expect((await row.errorOf(await cluster.loginOf(user))) ?? 'accepted', `the login of ${user}`).toMatch(
        settings.users.includes(user) ? /^accepted$/ : row.wrongPassword,
      );
  } else if (kind === 'tls' && program.hasTls) {
    expect(await deployment.shown(), 'the certificates').toEqual(['first']);
  } else if (kind === 'grow' || kind === 'shrink') {
    const added = (await deployment.leftovers()).filter((name) => /-it-[45]|-broker-b/.test(name));
    expect(added.length > 0, `containers and volumes of the larger cluster: ${added.join()}`).toBe(
      program.isGrown,
    );
  }
}
