import { copyFileSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must, run } from '../../../scripts/command';
import { roundTrip } from '../traffic/kafka';
import { complaintOf, DayTwoCluster } from './day-two-cluster';
import { buildFrugalImage, FEW_PARTITIONS } from './frugal-servers';

const PREFIX = 'e2e-kafka-power';
const IMAGE = `${PREFIX}:brief`;
const [CONTROLLER, BROKER] = [`${PREFIX}-kafka-1-controller`, `${PREFIX}-kafka-1-broker`];
const disks = mkdtempSync(join(tmpdir(), 'brokers-disks-'));
/** The file behind a loop device has only what the kernel has written to that device. */
const [DEVICE, AT_THE_CUT, MOUNTED] = [join(disks, 'device'), join(disks, 'cut'), join(disks, '1')];

const cluster = new DayTwoCluster({
  prefix: PREFIX,
  subnet: '172.31.12.0/24',
  images: { kafka: IMAGE },
  hosts: 1,
  disks,
  brokerProperties: FEW_PARTITIONS,
  topics: { plain: { partitions: 1 }, synced: { partitions: 1, config: { 'flush.messages': 1 } } },
});

beforeAll(async () => {
  await must('mkfs.ext4', '-q', DEVICE, '128M');
  mkdirSync(MOUNTED);
  await must('mount', '-o', 'loop', DEVICE, MOUNTED);
  for (const role of ['broker', 'controller']) mkdirSync(join(MOUNTED, role));
  await buildFrugalImage(IMAGE);
  await cluster.deployed();
});

afterAll(async () => {
  await cluster.remove();
  await run('umount', [MOUNTED]);
  rmSync(disks, { recursive: true });
  await run('docker', ['rmi', IMAGE]);
});

it('starts after a power cut, and has every acknowledged message of a topic that syncs', async () => {
  const login = await cluster.login('app');
  await Promise.all(['synced', 'plain'].map((topic) => roundTrip(login, topic, { count: 300 })));
  await must('docker', 'pause', CONTROLLER, BROKER);
  copyFileSync(DEVICE, AT_THE_CUT);
  await must('docker', 'kill', CONTROLLER, BROKER);
  await must('umount', MOUNTED);
  renameSync(AT_THE_CUT, DEVICE);
  await must('mount', '-o', 'loop', DEVICE, MOUNTED);
  await must('docker', 'start', CONTROLLER, BROKER);
  await complaintOf(BROKER, /^$/);
  // The kernel may have written the other topic by chance.
  console.log(`without flush.messages, ${(await cluster.countsOf('plain')).join()} of 300 are left`);
  expect(await cluster.countsOf('synced')).toEqual([300]);
});
