import { expect, onTestFailed } from 'vitest';
import { Access, rabbitMqClient } from '../traffic/rabbitmq';
import { Traffic, TrafficReport } from '../traffic/traffic';
import { paced } from '../traffic/pace';

/** Fewer messages would not show that a change loses none. */
const LEAST_ACKNOWLEDGED = 100;

/** Keeps messages flowing through a queue of RabbitMQ, until it is stopped or the test fails. */
export class SteadyTraffic extends Traffic {
  public constructor(access: Access, queue: string) {
    const client = rabbitMqClient(access, queue);
    super(client);
    onTestFailed(() => client.close());
  }
}

/**
 * Stops `traffic`, prints its statistics for `change`, and expects that no acknowledged message is lost.
 * @param mostSeconds upper bound for the longest wait, where the figures page states one
 */
export async function expectNoLoss(
  change: string,
  traffic: Traffic,
  mostSeconds = Infinity,
): Promise<TrafficReport> {
  // A quick change can end before the minimum number of messages has been sent.
  await traffic.goesOn(paced(LEAST_ACKNOWLEDGED) - traffic.count);
  const report = await traffic.stop();
  const { acknowledged, lost, retried, longestWaitSeconds } = report;
  console.log(
    `${change}: ${acknowledged} acknowledged, ${lost.length} lost, ${retried} by more than one try, ` +
      `the longest wait ${longestWaitSeconds.toFixed(2)} s`,
  );
  expect(lost).toEqual([]);
  expect(longestWaitSeconds).toBeLessThanOrEqual(mostSeconds);
  return report;
}

/**
 * Expects that clients keep working during `change`: nothing is lost, and one retry within 5 s fixes any
 * failure.
 */
export async function expectServed(
  change: string,
  traffic: Traffic,
  mostSeconds = Infinity,
): Promise<TrafficReport> {
  const report = await expectNoLoss(change, traffic, mostSeconds);
  expect(report.unrecovered, traffic.log).toEqual([]);
  return report;
}
