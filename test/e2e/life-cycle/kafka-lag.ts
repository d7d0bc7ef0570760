import { expect } from 'vitest';
import { LifeCycle } from '../contract/contract';
import { loginOf } from '../contract/kafka';
import { step } from '../contract/step';
import { kafkaTool } from '../kafka/administration';
import { commitOffsets } from '../kafka/group-offsets';
import { MonitoringHost } from '../monitoring/monitoring-host';
import { roundTrip } from '../traffic/kafka';

/** A client may give its group any name. */
const STOPPED = 'billing "a\\b" {{ $value }} 订单';

/** Declares the step in which groups fall behind on topics with different thresholds. */
export function declareLagStep(life: LifeCycle, watched: () => Promise<MonitoringHost>): void {
  step('fires alerts for the lag of groups over all partitions, also those without an offset', async () => {
    const { cluster } = life;
    const declare = (partitions: number): void => {
      const invoices = { partitions, alarm: { consumerLag: 40 }, removalPolicy: 'delete' } as const;
      cluster.change({
        topics: { invoices, clicks: { ...invoices, partitions: 3, alarm: { consumerLag: 70 } } },
      });
    };
    declare(2);
    await cluster.mustApply();
    const login = loginOf(await cluster.loginOf());
    const consume = (count: number): Promise<string> =>
      kafkaTool(
        login,
        'consumer.ConsoleConsumer',
        '--topic=invoices',
        `--group=${STOPPED}`,
        '--from-beginning',
        `--max-messages=${count}`,
      );
    await roundTrip(login, 'invoices', { count: 10 });
    await consume(10);
    declare(5);
    await cluster.mustApply();
    const monitoring = await watched();
    // The partitions of invoices end at 14, 14, 9, 8 and 8, and those of clicks at 30.
    await roundTrip(login, 'invoices', { count: 43 });
    await roundTrip(login, 'clicks', { count: 90 });
    // The group `assigned` has never subscribed, so it may read only some partitions.
    await commitOffsets(login, {
      'assigned invoices': [3],
      'near clicks': [7, 11, 3],
      'far clicks': [1, 13, 6],
    });

    const listAlerts = async (): Promise<readonly string[]> =>
      (await monitoring.firing())
        .filter(({ labels }) => ['invoices', 'clicks'].includes(labels['topic'] ?? ''))
        .map(({ annotations }) => annotations['summary']?.replace(/^.*?Consumer group /, '') ?? '')
        .sort();
    const ofOthers = [
      'assigned has stopped consuming, and 11 messages are waiting on topic invoices',
      'far has stopped consuming, and 70 messages are waiting on topic clicks',
      'far is 70 messages behind on topic clicks',
      'near has stopped consuming, and 69 messages are waiting on topic clicks',
    ];
    const ofStopped = [
      `${STOPPED} has stopped consuming, and 43 messages are waiting on topic invoices`,
      `${STOPPED} is 43 messages behind on topic invoices`,
    ];
    const patience = { timeout: 240_000, interval: 5000 };
    await expect.poll(listAlerts, patience).toEqual([...ofOthers, ...ofStopped].sort());
    expect(await cluster.succeeds('status', '--verbose', '--json')).toMatch(
      /"invoices",\s*"messages": ?43\b/,
    );

    await consume(43);
    await expect.poll(listAlerts, patience).toEqual(ofOthers);
  });
}
