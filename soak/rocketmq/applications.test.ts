// Tests what applications rely on, with the smallest replicated cluster: one 'sync' group on two hosts.
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { begin, end } from '../../test/e2e/checker/fault';
import { request } from '../../test/e2e/rocketmq/servers';
import { fillDisk } from './checked';
import { GuardedCluster, tableOf } from './guarded-cluster';
import { FOR_APPLICATIONS, javaApplications } from './java-applications';
import { FAULT_MILLISECONDS } from './waiting';

const [PULL, ALL_TOPICS] = [11, 21];

const cluster = new GuardedCluster(
  {
    ...FOR_APPLICATIONS,
    prefix: 'e2e-rocket-apps',
    subnet: '172.31.79.0/24',
    waiting: true,
    props: {
      hosts: 2,
      replication: 'sync',
      remotingPort: 18_080,
      settings: {
        timerFlushIntervalMs: 3000,
        registerNameServerPeriod: 10_000,
        transactionCheckInterval: 5000,
      },
    },
  },
  { firstProxy: true },
);
const NAME = 'e2e-rocket-apps-mq';
const [MASTER] = cluster.brokers;

describe('messages that wait inside a broker', () => {
  it("outlast a restart of the slave's host", async () => {
    await cluster.expectWaitingKept('restart of the slave', () => cluster.command('restart', `${NAME}-2`));
  });

  it('outlast a full disk of the master', async () => {
    const full = await fillDisk('fill disk', () => Promise.resolve(MASTER)).aim(0);
    await cluster.expectWaitingKept('full disk', async () => {
      await begin(full);
      await pause(FAULT_MILLISECONDS).finally(() => end(full));
    });
  });

  it('outlast a slave that stands in for its master, while no other group takes its writes', async () => {
    await cluster.expectWaitingKept('killed master', async () => {
      await must('docker', 'kill', MASTER);
      await pause(FAULT_MILLISECONDS);
      await must('docker', 'start', MASTER);
    });
  });

  it('may be read from a retry topic by the master of another group', async () => {
    const position = { topic: '%RETRY%billing_orders', queueId: 0, queueOffset: 0, maxMsgNums: 1 };
    const fields = { ...position, sysFlag: 0, commitOffset: 0, suspendTimeoutMillis: 0, subVersion: 0 };
    const pull = async (consumerGroup: string): Promise<string | undefined> =>
      (await request(MASTER, PULL, { ...fields, consumerGroup }))[0].remark;
    expect(await pull('other')).toContain('retry topic does not match');
    // The request passes the authorization, and then finds that this cluster has no second group.
    expect(await pull('InnerConsumerGroup_broker-b_0')).toContain('not exist');
  });

  it('are part of a drill, which leaves no topic behind', async () => {
    expect(await cluster.command('drill', NAME, '--yes')).toMatch(/ [1-9]\d+ confirmed, 0 lost/);
    for (const broker of cluster.brokers)
      expect(JSON.stringify(await tableOf(broker, ALL_TOPICS))).not.toContain('drill');
  });
});

describe('remoting clients', () => {
  javaApplications(cluster);
});
