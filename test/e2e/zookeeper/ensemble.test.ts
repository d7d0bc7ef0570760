import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../../scripts/command';
import { containers } from '../support/containers';
import { takeAway } from '../support/take-away';
import { buildFrugalImage, DeployedEnsemble, PATIENT } from './deployed-ensemble';

const PREFIX = 'e2e-zoo';
const IMAGE = `${PREFIX}:brief`;
const ensemble = new DeployedEnsemble({
  prefix: PREFIX,
  subnet: '172.26.40.0/24',
  image: IMAGE,
  properties: PATIENT,
});

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  await ensemble.deployed();
});

afterAll(async () => {
  await takeAway(ensemble);
  await must('docker', 'rmi', IMAGE);
});

describe('a ZooKeeper ensemble', () => {
  it('is ready on each member when its deploy ends', async () => {
    expect(await Promise.all([1, 2, 3].map((id) => ensemble.ask(id, 'ready')))).toEqual(['', '', '']);
  });

  it('refuses a client without a SASL login', async () => {
    const told = await ensemble.anonymously(1, 'addauth digest any:thing', 'create /anonymous');
    expect(told).toContain('Session closed because client failed to authenticate');
  });

  it('starts a member again whose server has ended', async () => {
    const names = ensemble.names(1);
    const [before] = await containers(names);
    await run('docker', ['exec', ...names, 'bash', '-c', 'kill 1']);
    await eventually('another start', 60, async () =>
      (await containers(names))[0]?.startedAt === before?.startedAt ? undefined : true,
    );
    await ensemble.leaderOf(1, 2, 3);
    expect(await ensemble.ask(1, 'describe')).toMatch(/^ZooKeeper 3\.9\.\d+, server 1, \w+, 3 voters/);
  });

  it('forms no majority of a member that lost its disk and one that missed a write', async () => {
    await must('docker', 'kill', ...ensemble.names(3));
    await ensemble.leaderOf(1, 2);
    expect(await ensemble.ask(1, 'may-stop')).toContain(
      `no majority would be left while ${PREFIX}-zookeeper-3`,
    );
    expect(await ensemble.ask(1, 'client', 'create', '/kept', 'acknowledged')).toContain('Created /kept');
    await must('docker', 'kill', ...ensemble.names(1));
    await ensemble.loseDisks(2);
    await must('docker', 'start', ...ensemble.names(2, 3));
    await ensemble.reasonOf(3, 'has no leader');
    await ensemble.reasonOf(2, 'its disk is empty');

    await must('docker', 'start', ...ensemble.names(1));
    await ensemble.leaderOf(1, 2, 3);
    expect(await ensemble.ask(2, 'client', 'get', '/kept')).toContain('acknowledged');
  });
});
