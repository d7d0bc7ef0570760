import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually, must, run } from '../../../scripts/command';
import { backupsOf } from '../backup/saved';
import { describeLifeCycle, LifeCycle } from '../contract/contract';
import { dockerSite } from '../contract/docker-site';
import { IS_SOAK, soakStep, step } from '../contract/step';
import { anonymously } from '../zookeeper/deployed-ensemble';
import { installKazoo, Kazoo } from '../zookeeper/kazoo';
import { describeCut, describeLostDisks, expectTrueAdvice } from './advice';
import { backupSteps } from './backup';
import { cancelSteps } from './cancel';
import { growthStep } from './growth';
import { kill, monitoringSteps } from './monitoring';
import { recoveryStep } from './recovery';
import { declareProtectionSteps } from './zookeeper-protection';

/** The previous release has only 3.9. */
const SERIES = IS_SOAK ? '3.9' : '3.10';
let life: LifeCycle;
let kazoo: Kazoo;

const member = (id: number): string => `${life.cluster.group}-${id}`;
/** Writes a znode once more, and returns how often it has been written. */
const version = (id = 1): Promise<string> => kazoo([id], 'rewrite', 1, 10);

async function expectVoters(count: number): Promise<void> {
  for (let id = 1; id <= count; id++) {
    const role = await must('docker', 'exec', member(id), '/opt/brokers/bin/zookeeper-node', 'describe');
    expect(role).toMatch(
      new RegExp(
        `^ZooKeeper ${RegExp.escape(SERIES)}\\.\\d+, server ${id}, (leader|follower), ${count} voters`,
      ),
    );
  }
}

describeLifeCycle(
  'zookeeper',
  () => dockerSite('zookeeper', IS_SOAK ? '172.31.36.0/24' : '172.31.112.0/24', SERIES),
  (given) => {
    life = given;

    step('rejects a client without SASL', async () => {
      const told = await anonymously(member(1), 'addauth digest any:thing', 'create /anonymous');
      expect(told).toContain('Session closed because client failed to authenticate');
    });

    step('starts a member again whose server has ended', async () => {
      const started = async (): Promise<unknown> => (await life.site.restartsOf([member(1)]))[0]?.startedAt;
      const before = await started();
      await run('docker', ['exec', member(1), 'bash', '-c', 'kill 1']);
      await eventually('another start', 60, async () => (await started()) !== before || undefined);
      await eventually('three voters', 60, () => expectVoters(3).then(() => true));
    });

    declareProtectionSteps(life);
    cancelSteps(life);
    growthStep(life, {
      props: { hosts: 5 },
      added: /-it-[45]/,
      whenGrown: () => expectVoters(5),
      whenShrunk: () => expectVoters(3),
    });
    step('advises on a member that is cut off, and on two that are stopped', async () => {
      const { cluster } = life;
      await expectTrueAdvice(cluster, describeCut(`${cluster.group}-3`, cluster.names(1, 2)));
      const inject = () => kill(...cluster.names(2, 3));
      await expectTrueAdvice(cluster, { cause: 'stopped', state: 'out of service', inject });
    });
    step('advises on two lost disks', () => expectTrueAdvice(life.cluster, describeLostDisks(life.cluster)));
    recoveryStep(life);
    znodeBackupSteps();
    const watched = monitoringSteps(life, { absent: /^brokers_takes_writes$/ });

    step('fires alerts for a missing follower, and for an ensemble without a leader', async () => {
      const monitoring = await watched();
      await kill(member(3));
      expect((await monitoring.fires('FollowersMissing')).annotations['summary']).toMatch(/: 1$/);
      await kill(member(2));
      expect((await monitoring.fires('EnsembleWithoutLeader')).labels['severity']).toBe('critical');
    });
  },
);

function znodeBackupSteps(): void {
  const inFolder = (name: string): string => join(life.cluster.directory, name);
  const restoreFrom = (folder: string): string[] => [
    'restore',
    life.cluster.group,
    '--yes',
    '--from',
    folder,
  ];

  const backedUp = backupSteps(life, {
    fill: async () => {
      const { endpoint: servers, user, password } = await life.cluster.loginOf('app');
      const login = () => Promise.resolve({ servers, user, password });
      kazoo = await installKazoo({ directory: life.cluster.directory, login });
      expect(await kazoo([1], 'rewrite', 50, 1000)).toBe('50');
      await must('docker', 'cp', `${member(1)}:/var/lib/zookeeper/data`, inFolder('data'));
    },
    verified: /persistent znodes: ([1-9]\d*) restored, \1 recorded/,
    restoreAfterMistake: async (restore) => {
      expect(await kazoo([2], 'rewrite', 10, 10)).toBe('60');
      await restore.run();
      expect([await version(1), await version(2), await version(3)]).toEqual(['51', '52', '53']);
    },
    restoreIntoEmptyCluster: async (restore) => {
      await restore.run();
      expect(await version(3)).toBe('51');
    },
  });

  soakStep(
    'ends the session of a client in the restore of a backup, and deletes its ephemeral znode',
    async () => {
      await backedUp();
      const { cluster } = life;
      const client = kazoo([2], 'await-expiry', inFolder('locked'));
      await eventually('the lock', 60, () => Promise.resolve(readFileSync(inFolder('locked'))));
      await cluster.succeeds('backup', 'now');
      const told = await cluster.succeeds('restore', cluster.group, '--yes');
      expect(told).toContain('which expire with their ephemeral znodes: 1');
      expect(await client).toBe('expired\nreleased');
    },
  );

  soakStep('takes a data folder for a backup, but none without a snapshot or without logs', async () => {
    await backedUp();
    const { cluster } = life;
    cpSync(inFolder('data'), inFolder('bare'), {
      recursive: true,
      filter: (path) => !/log\.\w+$/.test(path),
    });
    expect(await cluster.fails(...restoreFrom(inFolder('bare')))).toMatch(
      /no transaction logs.*--without-logs/,
    );
    const other = inFolder('cdktf.out/stacks/local/requests');
    expect(await cluster.fails(...restoreFrom(other))).toContain('no complete snapshot');
    await cluster.succeeds(...restoreFrom(inFolder('data')));
    expect(await version()).toBe('51');
  });

  soakStep('fails a backup on a full target, which keeps the earlier ones', async () => {
    const [folder, { cluster }] = [await backedUp(), life];
    const before = await backupsOf(cluster);
    expect(await folder?.whileFull(() => cluster.fails('backup', 'now'))).toContain(
      'no space left on device',
    );
    expect(await backupsOf(cluster)).toEqual(expect.arrayContaining([...before]));
    expect(await cluster.fails('status', '--verbose')).toMatch(/3 of 3 healthy[^]*FAILING.*no space left/);
    await cluster.succeeds('backup', 'now');
  });
}
