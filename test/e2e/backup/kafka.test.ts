import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kafkaTool } from '../kafka/administration';
import { KafkaLogin } from '../kafka/client-process';
import { provideImages } from '../support/test-images';
import { roundTrip } from '../traffic/kafka';
import { Saved } from './saved';

const GROUPS = 'consumer.group.ConsumerGroupCommand';

const target = Saved.folder();
const place = { prefix: 'e2e-bkf', subnet: '172.29.185.0/24' };
let saved = new Saved({ ...place, product: 'kafka', name: 'old', hosts: 3, target });

async function login(): Promise<KafkaLogin> {
  const { addresses, administrator: password } = await saved.access();
  return { servers: addresses.map((address) => `${address}:9092`), user: 'administrator', password };
}

async function tool(name: string, words: string): Promise<string> {
  return kafkaTool(await login(), name, ...words.split(' '));
}

async function offset(): Promise<string | undefined> {
  return /^billing +orders +0 +(\d+)/m.exec(await tool(GROUPS, '--describe --group billing'))?.[1];
}

const setOffset = (to: number): Promise<string> =>
  tool(GROUPS, `--reset-offsets --group billing --topic orders --to-offset ${to} --execute`);

beforeAll(async () => {
  await provideImages();
  await saved.mustApply();
  await tool('TopicCommand', '--create --topic orders --partitions 1 --config retention.ms=123456789');
  await tool('AclCommand', '--add --allow-principal User:night --operation Read --topic orders');
  await tool('ConfigCommand', '--alter --user night --add-config producer_byte_rate=4096');
  await tool('ConfigCommand', '--alter --user night --add-config SCRAM-SHA-512=[password=by-hand]');
  await tool('TopicCommand', '--alter --topic declared --partitions 12');
  await tool('ConfigCommand', '--alter --topic declared --add-config max.message.bytes=3000000');
  expect(await roundTrip(await login(), 'orders')).toEqual({ sent: 6, read: 6 });
  await setOffset(4);
});

afterAll(async () => {
  await saved.remove();
  rmSync(target, { recursive: true });
});

describe('the backups of Kafka', () => {
  it('are taken and verified', async () => {
    await saved.type('backup now');
    expect(await saved.type('backup verify')).toMatch(
      /topics: 2 restored, 2 recorded[^]*groups: ([1-9]) restored, \1 rec/,
    );
  });

  it('list the ACLs and offsets before they change them, and leave the config of a topic alone', async () => {
    await setOffset(6);
    await tool('AclCommand', '--remove --force --allow-principal User:night --operation Read --topic orders');
    await tool('ConfigCommand', '--alter --user night --delete-config producer_byte_rate');
    await tool('ConfigCommand', '--alter --topic orders --add-config retention.ms=999999999');
    const asked = await saved.refusal('restore GROUP');
    expect(asked).toMatch(/ACLs to add: 1\n.*allow User:night Read on topic orders\n/);
    expect(asked).toMatch(/offsets to rewind: 1\n.*group billing on topic orders: by 2,/);
    expect(asked).toContain('retention.ms is 999999999, 123456789 in the backup');
    await saved.type('restore GROUP --yes');
    expect(await offset()).toBe('4');
    expect(await tool('AclCommand', '--list --topic orders')).toContain('User:night');
    expect(await tool('TopicCommand', '--describe --topic orders')).toContain('retention.ms=999999999');
    await saved.type('status');
  });

  it('are undone with the ACLs and quotas that they have added', async () => {
    await saved.undo();
    expect(await offset()).toBe('6');
    expect(await tool('AclCommand', '--list --topic orders')).not.toContain('User:night');
    expect(await tool('ConfigCommand', '--describe --user night')).not.toContain('producer_byte_rate');
    expect(await saved.type('restore GROUP --yes --no-offsets --at latest')).toContain('ACLs added: 1');
    expect(await offset()).toBe('6');
  });

  it('restore into one broker of another name, where no group skips a message', async () => {
    const [former, { password }] = [saved.group, await saved.access()];
    saved = await saved.successor({ hosts: 1 });
    expect(await saved.type('restore GROUP --yes --of', former)).toContain('make the users night again');
    await saved.mustApply();
    expect(await tool('TopicCommand', '--describe --topic orders')).toMatch(
      /ReplicationFactor: 1.*retention.ms=123456789/,
    );
    expect(await tool('TopicCommand', '--describe --topic declared')).toMatch(
      /PartitionCount: 12.*max.message.bytes=3000000/,
    );
    expect(await tool('AclCommand', '--list --topic orders')).toContain('User:night');
    expect(await tool('ConfigCommand', '--describe --user night')).toContain('producer_byte_rate=4096');
    expect(await offset()).toBe('0');
    expect(await roundTrip({ ...(await login()), user: 'app', password }, 'declared')).toMatchObject({
      sent: 6,
    });
    await saved.type('restore GROUP --yes --saved-offsets --of', former);
    expect(await offset()).toBe('4');
  });
});
