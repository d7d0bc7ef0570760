/** Takes one disturbed step of a walk under traffic, and checks what must hold after it. */
import { expect } from 'vitest';
import { pick } from '../checker/schedule';
import { Login } from '../contract/row';
import { ITrafficClient, Traffic } from '../traffic/traffic';
import { awaitHealth, expectEffect, expectEmptyDiff, followAdvice } from './convergence';
import { chooseMoment } from './moment';
import { editsProgram, Step } from './plan';
import { RunningCommand } from './running-command';
import { SwitchingClient } from './switching-client';
import { Command, WalkedCluster } from './walked-cluster';

/** A killed server stays down for up to this long, which includes a failover of each product. */
const MAX_DOWNTIME_SECONDS = 15;

/** What happened in a step that has passed. */
export interface StepResult {
  /** The line after which the disturbance has hit. @default the command had already ended */
  readonly hitAfter: string | undefined;
  /** What it took to converge. @default nothing */
  readonly remedy: string | undefined;
  readonly confirmed: number;
}

/** @throws Error if the cluster does not converge, loses a message, or does not survive its leader */
export async function takeStep(cluster: WalkedCluster, step: Step): Promise<StepResult> {
  // The traffic's own password must stay valid.
  const isOfUsers = step.kind === 'rotate user-passwords';
  const [sender, other] = isOfUsers ? [undefined, 'app'] : ['app', undefined];
  const [login, otherLogin] = [await cluster.loginOf(sender), await cluster.loginOf(other)];
  const { client, consume } = createClient(cluster, step, login);
  const traffic = await Traffic.start(client);
  try {
    await traffic.goesOn();
    const { code, hitAfter } = await runDisturbed(cluster, step);
    const remedy = await converge(cluster, step, code);
    await expectEmptyDiff(cluster);
    await expectEffect(cluster, step);
    if (isOfUsers || step.kind === 'rotate administrator-password')
      await expectRotated(cluster, otherLogin, code === 0);
    if (client instanceof SwitchingClient) await client.switchTo(await cluster.loginOf(sender));
    await expectFailOver(cluster, traffic);
    consume();
    const { acknowledged, lost } = await traffic.stop();
    expect(lost, 'confirmed messages that are lost').toEqual([]);
    return { hitAfter, remedy, confirmed: acknowledged };
  } finally {
    await client.close();
  }
}

/** Messages stay on the servers until `consume`, because one that has been consumed cannot be lost. */
function createClient(
  { deployment, part }: WalkedCluster,
  { kind }: Step,
  login: Login,
): { readonly client: ITrafficClient; readonly consume: () => void } {
  let consume = (): void => undefined;
  const released = new Promise<void>((resolve) => (consume = resolve));
  if (part.shrinksWhenConsumed === true && (kind === 'grow' || kind === 'shrink')) consume();
  const switches = kind === 'tls' && part.requiresTls === true;
  return { client: switches ? new SwitchingClient(login) : deployment.row.client(login, released), consume };
}

/** Only Ctrl-C needs `cdktf` itself, which passes the signal on to Terraform. */
function chooseCommand({ deployment, hosts }: WalkedCluster, { kind, disturbance, draws }: Step): Command {
  if (editsProgram(kind)) return disturbance === 'Ctrl-C' ? 'cdktf' : 'terraform';
  if (kind === 'restart') return ['restart', deployment.group];
  return [...(kind === 'replace' ? [kind, pick(hosts, draws.replaced)] : kind.split(' ')), '--yes'];
}

async function runDisturbed(
  cluster: WalkedCluster,
  step: Step,
): Promise<{ readonly code: number; readonly hitAfter: string | undefined }> {
  const { deployment, part, log } = cluster;
  cluster.edit(step.attempted);
  const command = await cluster.start(chooseCommand(cluster, step));
  try {
    const line = await command.reach(chooseMoment(step, part), deployment.group);
    const hasHit = line !== undefined && (await disturb(cluster, step, command));
    const code = await command.ended;
    log.write(`the command has ended with ${code}`);
    if (!hasHit && code !== 0) throw new Error('the command has failed without a disturbance');
    return { code, hitAfter: hasHit ? line : undefined };
  } finally {
    command.kill();
  }
}

/** Resolves to whether the command was running when the disturbance took effect. */
async function disturb(cluster: WalkedCluster, step: Step, command: RunningCommand): Promise<boolean> {
  const { disturbance, draws } = step;
  cluster.log.write(`disturbance: ${disturbance}`);
  if (disturbance === 'Ctrl-C') command.interrupt();
  else if (disturbance === 'kill -9') command.kill();
  else {
    // The chosen host may be down for its restart, or not created yet.
    const first = Math.floor(draws.killed * cluster.hosts.length);
    for (const host of [...cluster.hosts.slice(first), ...cluster.hosts.slice(0, first)]) {
      const wasRunning = command.isRunning;
      const killed = await cluster.kill(host);
      if (killed.length === 0) continue;
      const { isRunning } = command;
      await cluster.revive(killed, draws.downtime * MAX_DOWNTIME_SECONDS);
      // A command can fail because of the kill before the engine has confirmed it.
      return isRunning || (wasRunning && (await command.ended) !== 0);
    }
    return false;
  }
  return true;
}

/** Runs at most one more deploy, or one command that `status` prints. Resolves to what it has run. */
async function converge(cluster: WalkedCluster, step: Step, code: number): Promise<string | undefined> {
  // `restart` leaves no work for Terraform, and neither does a command that has succeeded.
  if (!step.isReverted && (code === 0 || step.kind === 'restart')) return followAdvice(cluster);
  cluster.edit(step.program);
  await cluster.mustRun('terraform');
  await awaitHealth(cluster);
  return 'a deploy';
}

/** An interrupted rotation may have ended before it has generated the new password. */
async function expectRotated(cluster: WalkedCluster, previous: Login, hasSucceeded: boolean): Promise<void> {
  const { row } = cluster.deployment;
  const present = await cluster.loginOf(previous.user);
  expect(await row.errorOf(present), 'the login with the present password').toBeUndefined();
  if (hasSucceeded || present.password !== previous.password)
    expect((await row.errorOf(previous)) ?? 'accepted', 'the previous password').toMatch(row.wrongPassword);
}

/** Kills the leader's host of a cluster that `status` has called healthy, and expects writes without it. */
async function expectFailOver(cluster: WalkedCluster, traffic: Traffic): Promise<void> {
  await traffic.goesOn(2);
  const leader = await cluster.findLeader();
  const killed = await cluster.kill(leader);
  expect(killed, `the servers of ${leader}`).not.toEqual([]);
  try {
    // The first confirms may have been on their way before the kill.
    await traffic.goesOn(2);
    await traffic.goesOn();
  } catch (cause) {
    throw new Error(`status said healthy, but clients cannot write without ${leader}: ${String(cause)}`, {
      cause,
    });
  }
  cluster.log.write(`clients write without ${leader}`);
  await cluster.revive(killed);
  await awaitHealth(cluster);
}
