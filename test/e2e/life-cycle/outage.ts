import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { DeployedRow } from '../contract/deployed-row';
import { MonitoringHost } from '../monitoring/monitoring-host';
import { Overview } from '../monitoring/overview';
import { RobotMessage } from '../monitoring/robot';
import { Hosts } from '../recovery/hosts';

const COLUMNS = 100;

/**
 * Kills one host, then a second, and recovers with the commands that the message and `status` print.
 * Expects exactly three messages since monitoring began.
 */
export async function expectOutageAnnounced(
  cluster: DeployedRow,
  monitoring: MonitoringHost,
  messages: () => readonly RobotMessage[],
  opensDashboard: boolean,
): Promise<void> {
  const { group } = cluster;
  const hosts = await Hosts.of(cluster.directory, group);
  const [first = '', second = ''] = hosts.names;
  const titles = (): readonly string[] => messages().map(({ text }) => text.replace(/^.*?: |\n[^]*/g, ''));
  const next = async (what: string, seconds: number, cause: () => Promise<unknown>): Promise<string> => {
    const count = messages().length;
    await cause();
    const began = Date.now();
    const { text, at } = await eventually(what, seconds, () => Promise.resolve(messages()[count]));
    console.log(`${what}, after ${Math.round((at - began) / 1000)} s:\n${text}`);
    return text;
  };
  await monitoring.calm();
  await monitoring.sendsAlerts();
  await monitoring.expectHealthyOverview();

  expect(await next('one host down', 60, () => hosts.kill(first))).toContain(`${first} does not answer`);
  expect(await cluster.fails('status')).toMatch(new RegExp(`^${group} is degraded\n`));
  const outage = await next('two hosts down', 60, () => hosts.kill(second));
  expect(outage).toContain(`[CRITICAL] ${group} is out of service: `);
  if (opensDashboard) {
    await expectOutageOnOverview(monitoring, outage, group, [first, second]);
    await monitoring.expectOutageShown(group, [first, second]);
  }

  const status = await cluster.fails(...argumentsIn(/^Next: (.*)/m.exec(outage)?.[1]));
  console.log(status);
  expect(status).toMatch(new RegExp(`^${group} is out of service: `));
  expect(status.split('\n').filter((line) => line.length > COLUMNS)).toEqual([]);
  await next('the recovery', 240, () => cluster.succeeds(...argumentsIn(status)));
  await cluster.expectRoundTrip();
  await monitoring.calm();
  expect(titles()).toEqual([
    `CRITICAL ${group} is degraded`,
    `CRITICAL ${group} is out of service`,
    `RESOLVED ${group} has recovered`,
  ]);
}

/** Follows the link in `message`, and expects the same state and command there. Then goes offline. */
async function expectOutageOnOverview(
  monitoring: MonitoringHost,
  message: string,
  group: string,
  down: readonly string[],
): Promise<void> {
  const url = /^Overview: (.*)/m.exec(message)?.[1] ?? '';
  const overview = await Overview.open({ ...(await monitoring.access()), url });
  expect(await overview.page.locator('nav a').first().innerText()).toBe(group);
  expect(await overview.readRow(group)).toContain('Out of service');
  for (const host of down) await overview.expectText(new RegExp(`${host}[\\s\\d.]+No answer`), group);
  await overview.expectToFit(`overview-${group}`);
  expect(message).toContain(`Next: ${await overview.copyCommand(group)}\n`);
  await overview.page.context().setOffline(true);
  await overview.expectText('This data is stale');
  expect(new Set(await overview.page.locator('.state').allInnerTexts())).toEqual(new Set(['Unknown']));
  await overview.page.close();
}

/** Extracts the arguments of the command at the end of `text`. */
function argumentsIn(text = ''): readonly string[] {
  return /npx cdktf-brokers (.*)$/.exec(text.trimEnd())?.[1]?.split(' ') ?? [];
}
