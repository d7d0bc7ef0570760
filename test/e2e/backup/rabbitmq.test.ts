import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../../scripts/command';
import { ask, statusFor, tell } from '../support/management';
import { loseState, Saved } from './saved';

const HAND_MADE = 'made by hand, 手工';
const SHOVEL = '/api/parameters/shovel/shop/away';

const target = Saved.folder();
const place = { prefix: 'e2e-brb', subnet: '172.29.184.0/24' };
let saved = new Saved({ ...place, product: 'rabbitmq', name: 'old', hosts: 3, target });

async function management(): Promise<Parameters<typeof ask>> {
  const { addresses, administrator } = await saved.access();
  const login = { administrator_name: 'administrator', administrator_password: administrator };
  return [login, `http://${addresses[0]}:15672`, ''];
}

async function get<Answer>(path: string): Promise<Answer> {
  const [login, url] = await management();
  return ask<Answer>(login, url, path);
}

async function change(method: 'PUT' | 'POST' | 'DELETE', path: string, body?: object): Promise<void> {
  const [login, url] = await management();
  await tell(login, url, method, path, body);
}

async function expectDefinitions(): Promise<void> {
  const [, url] = await management();
  expect(await statusFor(url, 'night', HAND_MADE)).toBe(200);
  expect(await get('/api/queues/shop/orders')).toMatchObject({ type: 'quorum' });
  expect(await get('/api/exchanges/shop/inner/bindings/source')).toMatchObject([{ destination: 'orders' }]);
  expect(await get('/api/policies/shop/short')).toMatchObject({ definition: { 'max-length': 9 } });
  expect(await get(SHOVEL)).toMatchObject({ value: { 'src-queue': 'orders' } });
}

beforeAll(async () => {
  await saved.mustApply();
  const all = { configure: '.*', write: '.*', read: '.*' };
  await change('PUT', '/api/vhosts/shop');
  await change('PUT', '/api/users/night', { password: HAND_MADE, tags: 'management' });
  await change('PUT', '/api/permissions/shop/night', all);
  await change('PUT', '/api/queues/shop/orders', { durable: true, arguments: { 'x-queue-type': 'quorum' } });
  await change('PUT', '/api/exchanges/shop/inner', { type: 'fanout', durable: true, internal: true });
  await change('POST', '/api/bindings/shop/e/inner/q/orders', {});
  await change('PUT', '/api/policies/shop/short', { pattern: '^orders$', definition: { 'max-length': 9 } });
  const ends = { 'src-uri': 'amqp:///shop', 'dest-uri': 'amqp:///shop' };
  await change('PUT', SHOVEL, { value: { ...ends, 'src-queue': 'orders', 'dest-exchange': 'amq.fanout' } });
});

afterAll(async () => {
  await saved.remove();
  rmSync(target, { recursive: true });
});

describe('the backups of RabbitMQ', () => {
  it('are taken and verified', async () => {
    await saved.type('backup now');
    expect(await saved.type('backup verify')).toMatch(
      /exchanges: 1 restored, 1 rec.*\n.*queues: 1 restored, 1 rec/,
    );
  });

  it('bring back what was deleted, without a restart', async () => {
    const starts = await saved.starts();
    await change('DELETE', '/api/vhosts/shop');
    await change('DELETE', '/api/users/night');
    expect(await saved.type('restore GROUP --yes')).toMatch(/users to add: 1\n.*user night: tags/);
    expect(await saved.undo()).toContain('queue orders in vhost shop: the backup does not have it');
    expect(await statusFor((await management())[1], 'night', HAND_MADE)).toBe(401);
    await saved.type('restore GROUP --yes --at latest');
    await expectDefinitions();
    expect(await saved.starts()).toBe(starts);
    await saved.type('status');
  });

  it('start no link in a trial, and take a file of definitions', async () => {
    const [file, node] = [join(saved.directory, 'definitions.json'), `${saved.group}-1`];
    writeFileSync(file, 'no JSON');
    expect(await saved.refusal('restore GROUP --yes --from', file)).toContain('no JSON with definitions');
    writeFileSync(file, JSON.stringify({ queues: [{ name: 'orders', durable: true }] }));
    expect(await saved.refusal('restore GROUP --yes --from', file)).toContain('export of one vhost');
    writeFileSync(file, JSON.stringify(await get('/api/definitions')));
    await change('DELETE', SHOVEL);
    await must('docker', 'cp', file, `${node}:/var/tmp/trial.json`);
    await must(
      'docker',
      'exec',
      node,
      '/opt/brokers/bin/rabbitmq-backup',
      'restore',
      '/var/tmp/trial.json',
      '0',
      'trial',
    );
    await expect(get(SHOVEL)).rejects.toThrow('404');
    await saved.type('restore GROUP --yes --from', file);
    await expectDefinitions();
  });

  it('do not miss a lost state: the cookie and the passwords come from the hosts', async () => {
    const [starts, before] = [await saved.starts(), await saved.access()];
    loseState(saved);
    await saved.type('adopt');
    await saved.mustApply();
    expect([await saved.starts(), await saved.access()]).toEqual([starts, before]);
  });

  it('restore into one broker of another name, for clients with their former passwords', async () => {
    const [former, { password, administrator }] = [saved.group, await saved.access()];
    saved = await saved.successor({ hosts: 1 });
    await saved.type('restore GROUP --yes --of', former);
    await saved.mustApply();
    expect(await saved.access()).toMatchObject({ password, administrator });
    await expectDefinitions();
    await saved.type('status');
  });
});
