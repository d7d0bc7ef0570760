import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../../scripts/command';
import { containers } from '../support/containers';
import { takeAway } from '../support/take-away';
import { buildFrugalImage, DeployedEnsemble, PATIENT } from './deployed-ensemble';
import { roundTrip } from '../traffic/zookeeper';

const PREFIX = 'e2e-zoo';
const IMAGE = `${PREFIX}:brief`;
const ensemble = new DeployedEnsemble({
  prefix: PREFIX,
  subnet: '172.26.40.0/24',
  image: IMAGE,
  properties: PATIENT,
});
/** Command lines of all processes, as they were seen during the deploy. */
const commandLines = new Set<string>();

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  const look = async (): Promise<void> => {
    const { stdout } = await run('ps', ['-eww', '-o', 'args']);
    for (const line of stdout.split('\n')) commandLines.add(line);
  };
  const timer = setInterval(() => void look(), 1000);
  await ensemble.deployed().finally(() => {
    clearInterval(timer);
  });
  await look();
});

afterAll(async () => {
  await takeAway(ensemble);
  await must('docker', 'rmi', IMAGE);
});

describe('a ZooKeeper ensemble', () => {
  it('serves when its deploy ends, and has nothing left to change', async () => {
    expect(await Promise.all([1, 2, 3].map((id) => ensemble.ask(id, 'ready')))).toEqual(['', '', '']);
    expect(await roundTrip(await ensemble.login())).toEqual({});
    expect((await ensemble.plan()).output).toContain('No changes.');
  });

  it('refuses a wrong password, and a client without a SASL login', async () => {
    expect((await roundTrip({ ...(await ensemble.login()), password: 'wrong' })).error).toMatch(/Auth/);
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

  it('shows no secret in a diff, a log or the process list', async () => {
    const logins = await must('docker', 'exec', ...ensemble.names(1), 'cat', '/etc/zookeeper/jaas.conf');
    const secrets = [...new Set(logins.match(/[0-9a-f]{64}/g))];
    const logs = await Promise.all(ensemble.names(1, 2, 3).map((name) => run('docker', ['logs', name])));
    const seen = [ensemble.transcript, ...logs.map(({ output }) => output), ...commandLines].join('\n');
    for (const sign of [
      'Apply complete!',
      'authenticated client',
      'QuorumPeerMain /var/lib/zookeeper/zoo.cfg',
    ])
      expect(seen.includes(sign), sign).toBe(true);
    expect(secrets.map((secret) => seen.includes(secret))).toEqual([false, false, false]);
  });
});
