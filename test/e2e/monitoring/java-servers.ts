import { spawn } from 'node:child_process';
import { expect } from 'vitest';
import { must } from '../../../scripts/command';
import { MonitoredPlace } from '../apps/monitored-stack';
import { expectNoLoss } from '../support/steady-traffic';
import { ITrafficClient, Traffic } from '../traffic/traffic';
import { logOf } from './faults';
import { Watched } from './watched';

/** Adds `watch` under the traffic of `client`. Expects that each of `servers` starts once, and nothing is lost. */
export async function expectOneRoll(
  watched: Pick<Watched<MonitoredPlace>, 'toldOf'>,
  client: ITrafficClient,
  servers: readonly string[],
): Promise<void> {
  const traffic = await Traffic.start(client);
  const events = spawn('docker', ['events', '--filter=event=start', '--format={{.Actor.Attributes.name}}']);
  let started = '';
  events.stdout.setEncoding('utf8').on('data', (text: string) => (started += text));
  try {
    await watched.toldOf({ isWatched: true });
    await expectNoLoss('watch', traffic);
  } finally {
    events.kill();
    await client.close();
  }
  const restarted = started.split('\n').filter((name) => servers.includes(name));
  expect(restarted.sort()).toEqual([...servers].sort());
}

/** Expects that `servers` log JSON, beside a few lines of their start scripts and the stack traces that Java prints. */
export async function expectJsonLogs(servers: readonly string[]): Promise<void> {
  for (const server of servers) {
    const { objects: events, texts } = await logOf(server);
    expect(events.length, server).toBeGreaterThan(5);
    expect(events[0]).toMatchObject({ time: expect.stringMatching(/^\d{4}-.*T.*Z$/) as string });
    const others = texts.filter((line) => !/^(?:\t|java\.|Caused by)/.test(line));
    expect(others.length, `${server}: ${others.join('\n')}`).toBeLessThan(10);
  }
}

/** Kills containers. The engine does not start them again. */
export async function kill(...containers: readonly string[]): Promise<void> {
  await must('docker', 'kill', ...containers);
}
