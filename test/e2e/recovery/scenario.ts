import { EventEmitter, once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../../../scripts/command';
import { stretched } from '../../../scripts/time-limit';
import { DeployedRow } from '../contract/deployed-row';
import { Traffic } from '../traffic/traffic';
import { Hosts } from './hosts';

/** Time for the last host to notice that it is alone. */
const ALONE_MILLISECONDS = 8000;
/** Time for an empty host and a stale host to find each other. */
const LATE_MILLISECONDS = 20_000;
export const RECOVERY_SECONDS = 240;

/**
 * One recovery scenario. Hosts are killed in their declared order, so host 1 is stale, and hosts 2 and 3 have
 * every acknowledged message.
 */
export interface Round {
  /** The host that loses its disk. */
  readonly emptied: number;
  /** The host that starts after the others. @default all start together */
  readonly late?: number;
}

/** Starts traffic whose messages are not consumed until the returned function is called. */
export async function unconsumedTraffic(cluster: DeployedRow): Promise<readonly [Traffic, () => void]> {
  const events = new EventEmitter();
  const client = cluster.row.client(await cluster.loginOf('app'), once(events, 'recovered'));
  onTestFinished(() => client.close());
  return [await Traffic.start(client), () => events.emit('recovered')];
}

/** Kills the hosts one after another, empties a disk, follows the advice of `status`, and expects no loss. */
export async function expectRecovery(cluster: DeployedRow, { emptied, late }: Round): Promise<void> {
  const hosts = await Hosts.of(cluster.directory, cluster.group);
  const nameOf = (number: number): string => hosts.names[number - 1] ?? '';
  const [traffic, consume] = await unconsumedTraffic(cluster);
  await traffic.goesOn();
  await hosts.kill(nameOf(1));
  await traffic.goesOn();
  await hosts.kill(nameOf(2));
  await pause(ALONE_MILLISECONDS);
  await hosts.kill(nameOf(3));

  await hosts.emptyDisk(nameOf(emptied));
  if (late !== undefined) {
    await hosts.start(hosts.names.filter((name) => name !== nameOf(late)));
    await pause(stretched(LATE_MILLISECONDS));
    await hosts.followAdvice();
  }
  await hosts.start(hosts.names);
  await hosts.recover(RECOVERY_SECONDS);
  consume();

  const { acknowledged, lost } = await traffic.stop();
  const followed = hosts.followed.join('\n');
  console.log(`${cluster.group}: ${acknowledged} acknowledged, ${lost.length} lost\n${followed}`);
  expect(lost, followed).toEqual([]);
  const hasOneId = async (): Promise<true | undefined> =>
    (await hosts.clusterIds()).length === 1 || undefined;
  await eventually('the emptied host has the id again', 30, hasOneId);
}

/** Empties all disks. Expects that nothing starts until a deploy confirms an empty start. */
export async function expectStartOnlyWhenTold(cluster: DeployedRow): Promise<void> {
  const hosts = await Hosts.of(cluster.directory, cluster.group);
  const command = `BROKERS_START_EMPTY=${cluster.group}@\\S+ npx cdktf deploy local`;
  const [before] = await hosts.clusterIds();
  await hosts.kill(...hosts.names);
  for (const name of hosts.names) await hosts.emptyDisk(name);
  await hosts.start(hosts.names);
  await eventually('status names the command', RECOVERY_SECONDS, async () => {
    const { code, output } = await cluster.brokers('status');
    expect([code, output]).toEqual([1, expect.stringMatching(command)]);
    return true;
  });
  expect((await cluster.plan()).output).toMatch(new RegExp(`all data of this cluster is gone[^]*${command}`));
  expect(await cluster.errorOf({})).toMatch(new RegExp(`all data of this cluster is gone.*${command}`));

  cluster.environment['BROKERS_START_EMPTY'] = `${cluster.group}@first-loss`;
  expect(await cluster.outputOf({})).toContain('starts empty, with a new id');
  cluster.environment['BROKERS_START_EMPTY'] = undefined;
  await cluster.succeeds('status');
  await cluster.expectEmptyPlan();
  const after = await hosts.clusterIds();
  expect(after).toEqual([expect.stringMatching(/^[0-9a-f]{32} bootstrapped$/)]);
  expect(after).not.toContain(before);
}
