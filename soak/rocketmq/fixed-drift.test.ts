import { expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { readStatus, runPrinted } from '../../test/e2e/rocketmq/printed-commands';
import { ask, readSetting, request, untilAllServe, usersOf } from '../../test/e2e/rocketmq/servers';
import { GuardedCluster } from './guarded-cluster';

const [CONFIGURE, DELETE_USER] = [25, 3003];
const cluster = new GuardedCluster({
  prefix: 'e2e-rocket-drift',
  subnet: '172.31.74.0/24',
  props: { hosts: 2, replication: 'sync' },
  user: 'shop',
});
const { deployment } = cluster;
const [MASTER, SLAVE] = cluster.brokers;

it('reports and repairs the durability settings and the members of fixed masters', async () => {
  await request(
    MASTER,
    CONFIGURE,
    {},
    'flushDiskType=ASYNC_FLUSH\nbrokerRole=ASYNC_MASTER\ninSyncReplicas=1',
  );
  await request(SLAVE, CONFIGURE, {}, 'totalReplicas=5');
  const status = await readStatus(deployment, 1);
  expect(status).toMatch(/flushDiskType of broker-a on \S+ is ASYNC_FLUSH, but the code declares SYNC_FLUSH/);
  expect(status).toMatch(/brokerRole of broker-a on \S+ is ASYNC_MASTER, but the code declares SYNC_MASTER/);
  expect(status).toMatch(/inSyncReplicas of broker-a on \S+ is 1, but the code declares 2/);
  expect(status).toMatch(/totalReplicas of broker-a on \S+ is 5, but the code declares 2/);
  expect(await runPrinted(deployment, status, /^repair/)).toContain('matches the code again');
  expect(await readSetting(MASTER, 'flushDiskType')).toBe('SYNC_FLUSH');
  await cluster.expectKept(await cluster.fill());
});

it('has a healthy slave while its master boots, which knows who was locked out on the master', async () => {
  await request(MASTER, DELETE_USER, { username: 'shop' });
  expect((await ask(MASTER, 'hand-over')).code).toBe(0);
  expect(await usersOf(SLAVE, 'shop')).toEqual([]);
  await must('docker', 'kill', MASTER);
  expect(await ask(SLAVE, 'ready')).toMatchObject({ code: 0 });
  await must('docker', 'start', MASTER);
  await untilAllServe(cluster.brokers, 180);
  await runPrinted(deployment, await readStatus(deployment, 3), /^repair .*--user/);
  for (const broker of cluster.brokers) expect(await usersOf(broker, 'shop')).toEqual(['shop']);
});
