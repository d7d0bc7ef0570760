// Follows "Mirror into a new cluster" of docs/moving.md, and "Switch after the source is gone" of docs/kafka.md.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KafkaTopicOptions } from '../../lib';
import { eventually, must } from '../../scripts/command';
import { stretched } from '../../scripts/time-limit';
import { Pairs } from '../../test/command/certificates/pairs';
import { FORWARDED_NAME, MovedSettings } from '../../test/e2e/apps/moved-kafka';
import { begin, end } from '../../test/e2e/checker/fault';
import { addressOfHost, cut } from '../../test/e2e/checker/network-cut';
import { kafkaTool } from '../../test/e2e/kafka/administration';
import { ClientProcess, KafkaLogin } from '../../test/e2e/kafka/client-process';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { Deployment } from '../../test/e2e/support/deployment';
import { provideImages } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-kmv';
const [SOURCE, MIRROR] = [`${PREFIX}-near-1`, `${PREFIX}-far-mirror-near-1`];
const GROUPS = 'consumer.group.ConsumerGroupCommand';
const MIRRORED = ['orders', 'prices', 'docs', 'events-*'];
const TOPICS = ['orders', 'prices', 'docs', 'events-paid'];
/** The source's brokers keep records for 30 days, and the target's for 7. */
const KEPT = { 'retention.ms': '2592000000' };
const ORDERS = { orders: { partitions: 12, config: KEPT } };
/** The lines that the first deploy prints. */
const PASTED: Readonly<Record<string, KafkaTopicOptions>> = {
  prices: { partitions: 2, config: { 'cleanup.policy': 'compact' } },
  docs: { partitions: 1, config: { 'max.message.bytes': '5000000', ...KEPT } },
};

const pairs = new Pairs([`DNS:${FORWARDED_NAME}`]);
const tls = { authority: pairs.authority, ...pairs.issue('far') };
const topics = { ...ORDERS, prices: { partitions: 2 }, docs: { partitions: 1 } };
const deployment = new Deployment<MovedSettings>(
  { prefix: PREFIX, subnet: '172.29.189.0/24', tls, topics },
  'moved-kafka',
);
let near: KafkaLogin;
let far: KafkaLogin;

const tool = (login: KafkaLogin, name: string, words: string): Promise<string> =>
  kafkaTool(login, name, ...words.split(' '));

async function runJobs(login: KafkaLogin, ...jobs: readonly string[]): Promise<readonly string[]> {
  const clients = new ClientProcess(login);
  const lines: string[] = [];
  try {
    for (const job of jobs) lines.push(...(await clients.mustDo(...job.split(' '))));
    return lines;
  } finally {
    await clients.close();
  }
}

/** Lists the records of each partition in their order. */
async function listRecords(login: KafkaLogin, topic: string): Promise<readonly string[]> {
  return [...(await runJobs(login, `list ${topic}`))].sort((one, other) => parseInt(one) - parseInt(other));
}

/** Lists the lag of a group in each partition of `orders`. It is undefined where the group has no offset. */
async function listLags(login: KafkaLogin, group: string): Promise<readonly (number | undefined)[]> {
  const table = await tool(login, GROUPS, `--describe --group ${group}`);
  return Array.from({ length: 12 }, (_, partition) => {
    const lag = new RegExp(` orders +${partition} +\\d+ +\\d+ +(\\d+) `).exec(table)?.[1];
    return lag === undefined ? undefined : Number(lag);
  });
}

const moveGroup = (group: string, how: string): Promise<string> =>
  tool(near, GROUPS, `--reset-offsets --group ${group} --topic orders ${how} --execute`);

function awaitStatus(wanted: RegExp, code: number): Promise<string> {
  return eventually(`a status with ${wanted.source}`, 240, async () => {
    const status = await deployment.brokers('status');
    const text = status.output.replace(/\s+/g, ' ');
    expect(text).toMatch(wanted);
    expect(status.code, text).toBe(code);
    return text;
  });
}

beforeAll(async () => {
  await provideImages();
  await deployment.mustApply();
  ({ near, far } = await deployment.outputs<Record<'near' | 'far', KafkaLogin>>());
  far = { ...far, authority: pairs.authority, settings: { 'ssl.endpoint.identification.algorithm': '' } };
  for (const options of [
    'orders --partitions 12',
    'prices --partitions 2 --config cleanup.policy=compact',
    'docs --partitions 1 --config max.message.bytes=5000000',
    'events-paid --partitions 5',
  ])
    await tool(near, 'TopicCommand', `--create --topic ${options}`);
  await runJobs(
    near,
    'fill orders 6000 100 0 plain',
    'fill prices 500 50 30 plain',
    ...['50 10', '1 2000000', '50 10'].map((size) => `fill docs ${size} 0 plain`),
    ...['200 20 12 commit', '70 20 0 abort', '30 20 0 commit', '40 20 0 abort'].map(
      (its) => `fill events-paid ${its}`,
    ),
  );
  await moveGroup('billing', '--to-latest');
  await moveGroup('reports', '--to-offset 200');
  await moveGroup('connect-sink', '--to-latest');
});

afterAll(async () => {
  await deployment.remove();
  pairs.remove();
});

describe('a move with a mirror', () => {
  it('copies nothing into topics that would lose records, and prints their declarations', async () => {
    const error = await deployment.errorOf({
      mirrored: [...MIRRORED, 'misspelt'],
      readyTimeoutSeconds: stretched(40),
    });
    expect(error).toContain("addTopic('prices', { partitions: 2, config: { 'cleanup.policy': 'compact' } })");
    expect(error).toContain(
      "addTopic('docs', { partitions: 1, config: { 'max.message.bytes': '5000000', 'retention.ms': '2592000000' } })",
    );
    expect(await listRecords(far, 'orders')).toEqual([]);
  });

  it("fails with MirrorMaker's own error if that does not start", async () => {
    const uncompacted = { 'mm2-status.near.internal': { partitions: 1, removalPolicy: 'delete' } } as const;
    const error = await deployment.errorOf({ topics: { ...ORDERS, ...PASTED, ...uncompacted } });
    expect(error).toMatch(/mm2-status\.near\.internal.*'cleanup\.policy=compact'/);
    expect(error).not.toContain('readyTimeoutSeconds');
  });

  it('names a topic that matches nothing, and a group without offsets', async () => {
    await deployment.outputOf({ topics: { ...ORDERS, ...PASTED }, readyTimeoutSeconds: undefined });
    const status = await awaitStatus(/ 0 records to copy/, 0);
    expect(status).toContain("'misspelt' matches no topic");
    expect(status).toContain('group connect-sink has no offset in the target for orders-0');
    await new MonitoringHost(deployment).fires('MirrorIncomplete');
    await tool(near, GROUPS, '--delete --group connect-sink');
    await deployment.outputOf({ mirrored: MIRRORED });
  });

  it('reports a dead link, and warns if the mirror is removed then', async () => {
    const link = async () => ({ hosts: [`${MIRROR}.network`], from: [await addressOfHost(SOURCE)] });
    const injection = await cut('dead link', link).aim(0);
    await begin(injection);
    try {
      await runJobs(near, 'fill orders 6000 100 0 plain', 'fill events-paid 25 20 0 commit');
      await awaitStatus(/the source \S+ cannot be read/, 1);
      await new MonitoringHost(deployment).fires('MirrorFailing');
      expect(await deployment.outputOf({ mirrored: undefined })).toMatch(
        /Warning: the removed mirror \S+ was failing: the source .*\(\d+ records to copy at the last count\)/,
      );
    } finally {
      await end(injection);
    }
  });

  it('has every committed record once status shows none to copy, and no group skips any', async () => {
    await deployment.outputOf({ mirrored: MIRRORED });
    await moveGroup('billing', '--to-latest');
    await awaitStatus(/ 0 records to copy/, 0);
    for (const topic of TOPICS) {
      const records = await listRecords(near, topic);
      expect(records.length, topic).toBeGreaterThan(100);
      expect(await listRecords(far, topic), topic).toEqual(records);
    }
    await sleep(30_000);
    expect(await listLags(far, 'billing')).toEqual(Array(12).fill(0));
    const [before, after] = [await listLags(near, 'reports'), await listLags(far, 'reports')];
    console.log(
      `The lagging group has the lags ${before.join()} in the source, and ${after.join()} in the target`,
    );
    expect(after.filter((lag = Infinity, partition) => lag < (before[partition] ?? Infinity))).toEqual([]);
    // MirrorMaker cannot translate every offset of a group that lags.
    const warned = (await awaitStatus(/ 0 records to copy/, 0)).match(/(?<=warning: \S+ )\S+ \S+/g) ?? [];
    expect(warned).toEqual(after.includes(undefined) ? ['group reports'] : []);
    expect(await tool(far, 'TopicCommand', '--describe --topic events-paid')).toMatch(
      /PartitionCount: 5\s+ReplicationFactor: 3.*retention\.ms=2592000000/,
    );
  });

  it('shows its last count after the source is gone, and the target has the offsets', async () => {
    const servers = [`${SOURCE}-controller`, `${SOURCE}-broker`];
    await must('docker', 'kill', ...servers);
    await awaitStatus(/cannot be read: .*\(0 records to copy at the last count\)/, 1);
    await runJobs(far, 'fill orders 120 100 0 plain');
    expect((await listLags(far, 'billing')).reduce<number>((sum, lag = NaN) => sum + lag, 0)).toBe(120);
    await must('docker', 'start', ...servers);
  });

  it('is removed without a warning when it has copied everything', async () => {
    await awaitStatus(/ 0 records to copy/, 0);
    expect(await deployment.outputOf({ mirrored: undefined })).not.toContain('the removed mirror');
  });
});
