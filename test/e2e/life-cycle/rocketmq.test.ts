import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { describeLifeCycle, LifeCycle } from '../contract/contract';
import { dockerSite } from '../contract/docker-site';
import { IS_SOAK, step } from '../contract/step';
import { request, roleOf, sendTo, usersOf, whichever } from '../rocketmq/servers';
import { logIn } from '../traffic/rocketmq';
import { expectTrueAdvice } from './advice';
import { backupSteps } from './backup';
import { growthStep } from './growth';
import { kill, monitoringSteps } from './monitoring';
import { recoveryStep } from './recovery';
import { removalStep } from './removal';
import { declareEverydayStep } from './rocketmq-everyday';
import { rocketMqIncidentSteps } from './rocketmq-incidents';
import { declareLockoutStep } from './rocketmq-lockouts';
import { declareMemberSteps } from './rocketmq-members';
import { declareOrderSteps } from './rocketmq-order';

const [QUERY_OFFSET, SET_OFFSET, TOPICS, CONFIGURE, GROUPS] = [14, 15, 21, 25, 201];
const SERVICES = ['broker-a', 'name-server', 'proxy'];
/** Proxies and clients keep sending by a previous route for this long. */
const ROUTE_CACHE_MILLISECONDS = 60_000;
let life: LifeCycle;

const master = (): Promise<string> => whichever(life.cluster.servers, 'master of')(0);
const tableOf = async (code: number): Promise<string> => (await request(await master(), code, {}))[1];

describeLifeCycle(
  'rocketmq',
  () => dockerSite('rocketmq', IS_SOAK ? '172.31.92.0/24' : '172.31.114.0/24'),
  (given) => {
    life = given;

    step('has one master', async () => {
      const roles = await Promise.all(life.cluster.servers.map(roleOf));
      expect(roles.sort()).toEqual(['master', 'slave', 'slave'].map((role) => `${role} of broker-a`));
    });

    removalStep(
      life,
      ['topic', 'consumer group'],
      async () => (await tableOf(TOPICS)) + (await tableOf(GROUPS)),
    );
    declareEverydayStep(life);
    growthStep(life, {
      props: { groups: 2 },
      added: /-broker-b/,
      whenGrown: async () => {
        const added = life.cluster.names('1-broker-b', '2-broker-b', '3-broker-b');
        for (const broker of added) expect(await usersOf(broker, 'app')).toEqual(['app']);
        const masters = [await master(), await whichever(added, 'master of')(0)];
        expect(new Set(masters.map((name) => name.replace(/-broker-\w$/, ''))).size).toBe(2);
      },
    });
    declareOrderSteps(life);
    step('advises on a broker group that was made read-only', async () => {
      const { cluster } = life;
      const change = (line: string) => async () => {
        await cluster.succeeds('cli', cluster.group, '--', 'mqadmin', ...line.split(' '));
        await sleep(ROUTE_CACHE_MILLISECONDS);
      };
      const state = 'out of service';
      await expectTrueAdvice(cluster, {
        cause: 'read-only-route',
        state,
        inject: change('wipeWritePerm -b broker-a'),
      });
      const address = (await cluster.addresses())[cluster.servers.indexOf(await master())] ?? '';
      const inject = change(`updateBrokerConfig -b ${address}:10911 -k brokerPermission -v 4`);
      await expectTrueAdvice(cluster, { cause: 'read-only', state, inject });
    });
    rocketMqIncidentSteps(life);
    declareLockoutStep(life);
    declareMemberSteps(life);
    recoveryStep(life);
    metadataBackupSteps();
    const servers = [1, 2, 3].flatMap((host) => SERVICES.map((service) => `${host}-${service}`));
    const watched = monitoringSteps(life, { servers });

    step(
      'fires alerts for a read-only master, a lost replica, and controllers without a majority',
      async () => {
        const [monitoring, { cluster }] = [await watched(), life];
        const leader = await master();
        const [slave = '', other = ''] = cluster.servers.filter((name) => name !== leader);
        await request(leader, CONFIGURE, {}, 'brokerPermission=4');
        await kill(slave);
        await monitoring.fires('WritesStopped');
        const { annotations } = await monitoring.fires('InSyncSetShrunk', 240);
        expect(annotations['summary']).toBe('broker-a has only 2 of 3 replicas in sync');
        await kill(leader, other, ...cluster.names('1-name-server', '2-name-server'));
        expect((await monitoring.fires('BrokerGroupWithoutMaster')).labels['broker_group']).toBe('broker-a');
        await monitoring.fires('NoActiveController');
      },
    );
  },
);

function metadataBackupSteps(): void {
  const queue = { consumerGroup: 'audit', topic: 'own', queueId: 0 };
  const mqadmin = (line: string): Promise<string> => {
    const { group } = life.cluster;
    return life.cluster.succeeds('cli', group, '--', 'mqadmin', ...line.replace('CLUSTER', group).split(' '));
  };
  const setOffset = async (commitOffset: number): Promise<unknown> =>
    request(await master(), SET_OFFSET, { ...queue, commitOffset });
  const offset = async (): Promise<unknown> =>
    (await request(await master(), QUERY_OFFSET, queue))[0].extFields?.['offset'];

  backupSteps(life, {
    fill: async () => {
      await mqadmin('updateTopic -c CLUSTER -t own -r 2 -w 2 -a +message.type=NORMAL');
      await mqadmin('updateSubGroup -c CLUSTER -g audit -r 7');
      await mqadmin('createUser -c CLUSTER -u night -p made-by-hand');
      await mqadmin('createAcl -c CLUSTER -s User:night -r Topic:orders -a Pub,Get -d Allow');
      for (let sent = 0; sent < 2; sent++) expect((await sendTo(await master(), 'own')).code).toBe(0);
      await setOffset(1);
    },
    verified: /users: ([3-9]) restored, \1 recorded/,
    restoreAfterMistake: async (restore) => {
      await setOffset(2);
      await mqadmin('deleteUser -c CLUSTER -u night');
      const told = await restore.run();
      expect(told).toMatch(
        /users to add: 1\n.*night \(Normal\)\n.*ACLs to add: 1\n.*night Get,Pub on Topic:orders/,
      );
      expect(told).toMatch(/offsets to rewind: 1\n.*group audit on topic own: by 1,/);
      expect(told).not.toContain('made-by-hand');
      expect(await offset()).toBe('1');
      expect(await restore.undo()).toContain('users removed: 1');
      expect([await offset(), await usersOf(await master(), 'night')]).toEqual(['2', []]);
    },
    restoreIntoEmptyCluster: async (restore) => {
      await restore.run();
      expect(JSON.parse(await tableOf(TOPICS))).toMatchObject({
        topicConfigTable: { own: { readQueueNums: 2 } },
      });
      expect(await tableOf(GROUPS)).toMatch(/"groupName":"audit"[^}]*(?:\{[^}]*\}[^}]*)*"retryMaxTimes":7/);
      // The messages are gone, so the saved offset would skip new ones.
      expect(await offset()).toBe('0');
      const login = { ...(await life.cluster.loginOf()), user: 'night', password: 'made-by-hand' };
      await eventually('the user', 60, () => logIn(login).then(() => true));
      await restore.run('--saved-offsets');
      expect(await offset()).toBe('1');
      // With the saved offsets, the clients of later steps would skip messages.
      await restore.run();
      expect(await offset()).toBe('0');
    },
  });
}
