import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { loginOf, RETENTION_CHECK_MILLISECONDS } from '../contract/kafka';
import { step } from '../contract/step';
import { roundTrip } from '../traffic/kafka';
import { signalJava } from './java-boot';
import { readDrift, revertAsPrinted } from './printed-drift';

const [DAY, WEEK] = [86_400_000, 604_800_000];
/** The highest `diskFreeLimitMiB`. A disk with less free space counts as full. */
const TEBIBYTE = 1024 * 1024;

const cli = (cluster: DeployedRow, line: string): Promise<string> =>
  cluster.succeeds('cli', cluster.group, '--', ...line.split(' '));
const declareBacklog = (config: Readonly<Record<string, number | string>>) =>
  ({ backlog: { partitions: 1, removalPolicy: 'delete', config } }) as const;

async function fillBacklog(cluster: DeployedRow): Promise<void> {
  expect(await roundTrip(loginOf(await cluster.loginOf()), 'backlog')).toEqual({ sent: 6, read: 6 });
}

async function expectDeleted(cluster: DeployedRow, count: number): Promise<true> {
  await sleep(2 * RETENTION_CHECK_MILLISECONDS);
  expect(await cli(cluster, 'kafka-get-offsets --topic backlog --time earliest')).toContain(
    `backlog:0:${count}`,
  );
  return true;
}

/** Declares the steps in which an operator changes Kafka during an incident. */
export function kafkaIncidentSteps(life: LifeCycle): void {
  step('keeps a retention that was raised in an incident, until the code changes', () =>
    life.cluster.underTraffic('a raised retention', () => raiseRetention(life.cluster)),
  );

  step('says what ends an incident with a full disk, which a shorter retention does not', async () => {
    const { cluster } = life;
    await cluster.outputOf({ topics: declareBacklog({}) });
    await fillBacklog(cluster);
    await cluster.underTraffic('a full disk', async () => {
      await cluster.errorOf({ props: { diskFreeLimitMiB: TEBIBYTE } });
      const output = await cluster.errorOf({
        topics: declareBacklog({ 'retention.ms': DAY, 'retention.bytes': 1 }),
      });
      expect(output).toMatch(/but clients cannot write: all producers are stopped[^]*open\s+segment/);
      await expectDeleted(cluster, 0);
      const status = await cluster.fails('status');
      console.log(status);
      const diskFreeLimitMiB = Number(/diskFreeLimitMiB:\s+(\d+)/.exec(status)?.[1]);
      await cluster.outputOf({ props: { diskFreeLimitMiB } });
    });
    await cluster.outputOf({ props: {}, topics: {} });
  });

  step('changes a retention in an incident in which one broker hangs', async () => {
    const { cluster } = life;
    const signal = (name: string): Promise<string> => signalJava(`${cluster.group}-3-broker`, name);
    await cluster.outputOf({ topics: declareBacklog({ 'retention.ms': DAY }) });
    await cluster.underTraffic('a broker that hangs', async () => {
      await signal('STOP');
      const topics = {
        ...declareBacklog({ 'retention.ms': WEEK }),
        later: { removalPolicy: 'delete' },
      } as const;
      cluster.change({ topics, props: { readyTimeoutSeconds: 30 } });
      const { output } = await cluster.apply().finally(() => signal('CONT'));
      expect(output).toContain(`changed topic backlog: retention.ms=${WEEK}`);
      expect(output).not.toContain('created topic');
      await cluster.outputOf({ props: {}, topics: {} });
    });
  });
}

async function raiseRetention(cluster: DeployedRow): Promise<void> {
  const alter = (line: string): Promise<string> => cli(cluster, `kafka-configs --alter ${line}`);
  const config = { 'retention.ms': 1000, 'cleanup.policy': 'delete' };
  const extraLines = [`log.retention.ms=${DAY}`];
  const topics = { ...declareBacklog(config), events: { removalPolicy: 'delete' } } as const;
  await cluster.outputOf({ topics, props: { extraLines } });
  await alter(`--topic backlog --add-config retention.ms=${WEEK},max.message.bytes=5000`);
  await alter('--topic events --add-config cleanup.policy=compact');
  await alter('--broker 2 --add-config log.retention.ms=-1');
  await alter('--broker 3 --delete-config log.retention.ms');
  await alter(`--broker-defaults --add-config log.cleaner.delete.retention.ms=${WEEK}`);
  expect(await cluster.succeeds('repair')).toContain('max.message.bytes reverted');
  await fillBacklog(cluster);

  const output = await cluster.outputOf({
    props: { extraLines: [...extraLines, 'message.max.bytes=2000000'] },
  });
  expect(output).toContain(`retention.ms of topic backlog is ${WEEK}, but the code declares 1000`);
  expect(await cluster.fails('restart', ...cluster.names(3))).toContain('log.retention.ms of broker 3');
  await cluster.succeeds('restart', ...cluster.names(2));
  const status = await readDrift(cluster);
  expect(status).toContain(`log.retention.ms of broker 2 is -1, but the code declares ${DAY}`);
  expect(status).toContain("'cleanup.policy': 'compact'");
  await expectDeleted(cluster, 0);

  await cluster.outputOf({ topics: { ...topics, ...declareBacklog({ ...config, 'retention.ms': 2000 }) } });
  await eventually('the shorter retention', 60, () => expectDeleted(cluster, 6));
  await revertAsPrinted(cluster);
  await cluster.succeeds('status');
  await cluster.outputOf({ props: {}, topics: {} });
}
