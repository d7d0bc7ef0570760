import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { request } from '../rocketmq/servers';
import { logIn } from '../traffic/rocketmq';
import { Saved } from './saved';

const [QUERY_OFFSET, SET_OFFSET] = [14, 15];
const QUEUE = { consumerGroup: 'billing', topic: 'orders', queueId: 0 };

const target = Saved.folder();
const place = { prefix: 'e2e-brk', subnet: '172.29.186.0/24' };
let saved = new Saved({ ...place, product: 'rocketmq', name: 'old', hosts: 2, target });

const mqadmin = (words: string): Promise<string> =>
  saved.type(`cli GROUP -- mqadmin ${words.replace('CLUSTER', '-c GROUP')}`);
const setOffset = (commitOffset: number): Promise<unknown> =>
  request(`${saved.group}-1-broker-a`, SET_OFFSET, { ...QUEUE, commitOffset });

async function offset(): Promise<unknown> {
  const [answer] = await request(`${saved.group}-1-broker-a`, QUERY_OFFSET, QUEUE);
  return answer.extFields?.['offset'];
}

beforeAll(async () => {
  await saved.mustApply();
  await mqadmin('updateTopic CLUSTER -t orders -r 2 -w 2 -a +message.type=NORMAL');
  await mqadmin('updateSubGroup CLUSTER -g billing -r 7');
  await mqadmin('createUser CLUSTER -u night -p made-by-hand');
  await mqadmin('createAcl CLUSTER -s User:night -r Topic:orders -a Pub,Get -d Allow');
  for (const body of ['one', 'two']) await mqadmin(`sendMessage -t orders -b broker-a -i 0 -p ${body}`);
  await setOffset(1);
});

afterAll(async () => {
  await saved.remove();
  rmSync(target, { recursive: true });
});

describe('the backups of RocketMQ', () => {
  it('are taken and verified', async () => {
    await saved.type('backup now');
    expect(await saved.type('backup verify')).toContain('users: 3 restored, 3 recorded');
  });

  it('list the users and offsets before they change them', async () => {
    await setOffset(2);
    await mqadmin('deleteUser CLUSTER -u night');
    const told = await saved.type('restore GROUP --yes');
    expect(told).toMatch(
      /users to add: 1\n.*night \(Normal\)\n.*ACLs to add: 1\n.*night Get,Pub on Topic:orders/,
    );
    expect(told).toMatch(/offsets to rewind: 1\n.*group billing on topic orders: by 1,/);
    expect(told).not.toContain('made-by-hand');
    expect(await offset()).toBe('1');
    await saved.type('status');
  });

  it('are undone with the users that they have added', async () => {
    expect(await saved.undo()).toContain('users removed: 1');
    expect(await offset()).toBe('2');
    expect(await mqadmin('listUser CLUSTER')).not.toContain('night');
  });

  it('restore into one broker of another name, where no group skips a message', async () => {
    const [former, { password }] = [saved.group, await saved.access()];
    saved = await saved.successor({ hosts: 1 });
    await mqadmin('updateTopic CLUSTER -t orders -r 1 -w 1');
    await mqadmin('updateSubGroup CLUSTER -g billing');
    await saved.type('restore GROUP --yes --of', former);
    await saved.mustApply();
    expect(await mqadmin('topicRoute -t orders')).toContain('"readQueueNums":2');
    expect(await mqadmin('getConsumerConfig -g billing')).toMatch(/retryMaxTimes += +7/);
    expect(await offset()).toBe('0');
    const access = await saved.access();
    await logIn({ endpoint: `${access.addresses[0]}:8081`, user: 'night', password: 'made-by-hand' });
    expect(access.password).toBe(password);
    await saved.type('restore GROUP --yes --saved-offsets --of', former);
    expect(await offset()).toBe('1');
  });
});
