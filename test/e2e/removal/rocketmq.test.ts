import { ROW } from '../contract/rocketmq';
import { request, usersOf } from '../rocketmq/servers';
import { RemovalCase, STAYS } from './removal-case';

const [TOPICS, GROUPS, CREATE_USER] = [21, 201, 3001];
const cluster = new RemovalCase({
  product: 'rocketmq',
  prefix: 'e2e-removal-rocket',
  subnet: '172.31.108.0/24',
});
const broker = cluster.container('1-broker-a');

beforeAll(() => cluster.begin());
afterAll(() => cluster.remove());

it('removes what has left the code, ends its access, and leaves what it never declared', async () => {
  const stranger = { username: 'stranger', password: 'own', userType: 'Normal' };
  await request(broker, CREATE_USER, { username: 'stranger' }, JSON.stringify(stranger));
  const leaver = await cluster.loginOf('leaver');
  // The proxy now has the user in its cache.
  expect(await ROW.refusalOf(leaver)).toBe(undefined);

  const told = await cluster.toldOf({ whole: false });

  expect(await ROW.refusalOf(leaver)).toMatch(ROW.wrongPassword);
  expect(await usersOf(broker, 'er')).toEqual(expect.arrayContaining(['stranger']));
  for (const kind of ['topic', 'consumer group']) {
    expect(told).toContain(`deleted ${kind} doomed`);
    expect(told).toContain(`${kind} kept ${STAYS}`);
  }
  for (const code of [TOPICS, GROUPS]) {
    const [, table] = await request(broker, code, {});
    expect([table.includes('"kept"'), table.includes('doomed"')]).toEqual([true, false]);
  }
  expect(await cluster.command('status')).toMatchObject({ code: 0 });
});
