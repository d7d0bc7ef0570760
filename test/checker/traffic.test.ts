import { describe, expect, it } from 'vitest';
import { NodeClient, Session } from '../e2e/traffic/node-client';
import { Traffic, TrafficReport } from '../e2e/traffic/traffic';

/** Sends some messages to a fake store. For each attempt, `keep` returns the ids that are stored. */
async function reportOf(keep: (id: string, attempt: number) => readonly string[]): Promise<TrafficReport> {
  const held: string[] = [];
  let attempts = 0;
  const session: Session = {
    send: (id) => Promise.resolve().then(() => held.push(...keep(id, attempts++))),
    readBack: () => Promise.resolve(held),
    close: () => Promise.resolve(),
  };
  const traffic = await Traffic.start(new NodeClient(() => Promise.resolve(session)));
  await traffic.goesOn(3);
  return traffic.stop();
}

describe('traffic', () => {
  it('names an acknowledged message that is missing on the servers, and counts a duplicate', async () => {
    const report = await reportOf((id, attempt) => [[id], [], [id, id]][attempt] ?? [id]);
    expect(report).toMatchObject({ lost: [expect.stringMatching(/\.0\.1$/)], duplicates: 1, retried: 0 });
  });

  it('sends again what failed, and names a message that one retry did not deliver', async () => {
    const report = await reportOf((id, attempt) => {
      if ([0, 2, 3].includes(attempt)) throw new Error('refused');
      return [id];
    });
    expect(report).toMatchObject({
      lost: [],
      retried: 2,
      unrecovered: [expect.stringMatching(/\.0\.1: 3 tries/)],
    });
    expect(report.longestWaitSeconds).toBeGreaterThan(0.09);
  });

  it('fails when its credentials are rejected', async () => {
    const rejected = new NodeClient(() => Promise.reject(new Error('wrong password')));
    await expect(Traffic.start(rejected)).rejects.toThrow('wrong password');
  });
});
