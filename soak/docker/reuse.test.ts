import { expect, it, onTestFinished } from 'vitest';
import { must } from '../../scripts/command';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';

const PLACE = { prefix: 'e2e-reuse', subnet: '172.31.95.0/24', removalPolicy: 'retain' } as const;

/** test/e2e/kept-data.test.ts has RabbitMQ. */
it.for(['valkey', 'zookeeper', 'kafka', 'rocketmq'] as const)(
  '%s serves clients on the data that a destroy has kept, with the passwords of a new state',
  async (product) => {
    const cluster = await DeployedRow.of(product, PLACE);
    onTestFinished(() => cluster.remove());
    const readId = (): Promise<string> =>
      must('docker', 'exec', cluster.servers[0] ?? '', 'cat', '/etc/brokers/cluster-id');
    await cluster.mustApply();
    await cluster.expectRoundTrip();
    const id = await readId();
    const { output } = await cluster.applyDestroy();
    cluster.environment['BROKERS_TAKE_OVER'] = /BROKERS_TAKE_OVER=(\S+)/.exec(output)?.[1];
    await cluster.mustApply();
    expect(await readId()).toBe(id);
    await cluster.succeeds('status');
    await cluster.expectRoundTrip();
  },
);
