import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { IngressSettings } from '../../test/e2e/apps/ingress';
import { ScriptedCloud } from '../../test/e2e/ecs/scripted-cloud';

/** Matches any operation on a cloud resource. */
const OPERATION = /^(create|update|delete) /;
const STAYS = 3;

function scriptedCloud(): ScriptedCloud {
  const cloud = new ScriptedCloud();
  beforeAll(() => cloud.start());
  beforeEach(() => {
    cloud.rejections = [];
  });
  afterAll(() => {
    cloud.remove();
  });
  return cloud;
}

/** Two Kafka clusters, one behind each kind of load balancer. */
function kafka(hosts: number, frontEnd: 'classic' | 'network' = 'classic'): IngressSettings {
  return { kafka: { first: { hosts, frontEnd }, second: { hosts, frontEnd: 'network' } } };
}

describe('a replaced machine', () => {
  const cloud = scriptedCloud();
  const all = { ...kafka(3), others: true };
  const hosts = ['first-2', 'second-2', 'rabbitmq-1', 'rocketmq-1', 'zookeeper-2', 'valkey-2', 'proxy-1'];
  beforeAll(() => cloud.deploy(all));

  test('keeps its virtual IP, load balancers, role, alarm and disk when it must not stop', async () => {
    cloud.rejections = [{ of: /may-stop/ }, { of: /^proxy-2: .*proxy-ready/ }];
    const said = await cloud.failingDeploy(all, ...hosts);
    for (const host of hosts) expect(said).toContain(`${host} keeps its machine`);
    expect(cloud.matching(OPERATION).map((event) => event.split(' ', 2).join(' '))).toEqual([]);
  });

  test('loses them only after it has stopped, and has them again before its services start', async () => {
    await cloud.deploy(all, ...hosts);
    for (const host of hosts) {
      const attachment = `alicloud_\\w+_attachment .*"${host}"`;
      cloud.expectOrder(new RegExp(`^${host}: .*systemctl stop`), new RegExp(`^delete ${attachment}`));
      if (host === 'proxy-1') continue;
      cloud.expectOrder(
        new RegExp(`^create (?!alicloud_ecs_disk)${attachment}`),
        new RegExp(`^create (?=alicloud_ecs_disk)${attachment}`),
      );
    }
    expect(cloud.matching(/^delete alicloud_(havip|\w+_server)_attachment/)).toHaveLength(5);
    await cloud.expectNoChanges();
  });

  test('is not asked when all is destroyed', async () => {
    cloud.events = [];
    await cloud.destroy();
    expect(cloud.matching(/may-stop/)).toEqual([]);
    expect(cloud.provider.size()).toBe(0);
  });
});

describe('the port of a Kafka broker', () => {
  const cloud = scriptedCloud();
  const port = 'alicloud_\\w+(listener|rule|server_attachment) .*\\b19094\\b';
  beforeAll(() => cloud.deploy(kafka(3)));

  test.each([
    ['listener', /^create alicloud_[sn]lb_listener /],
    ['attachment', /^create alicloud_[sn]lb_server_group_server_attachment /],
    ['rule', /^create alicloud_security_group_rule /],
  ])(
    'is there before the broker gets its disk and partitions: a rejected %s holds both back',
    async (_, of) => {
      // Scale back first, so that the port does not exist at the start of each case.
      if (cloud.provider.resources('alicloud_instance').length > 6) await cloud.deploy(kafka(3));
      cloud.rejections = [{ of }];
      expect(await cloud.failingDeploy(kafka(4))).toContain('ServiceIsConfiguring');
      expect(cloud.matching(/^create alicloud_ecs_disk_attachment |kafka-node joined/)).toEqual([]);
    },
  );

  test('opens in the next deploy', async () => {
    await cloud.deploy(kafka(4));
    expect(cloud.matching(/kafka-node joined/)).toHaveLength(2);
    await cloud.expectNoChanges();
  });

  test('stays with its group, access list, rules and name while the broker cannot leave', async () => {
    cloud.rejections = [{ of: /kafka-node leave/, code: STAYS }];
    for (const attempt of ['first', 'second']) {
      const said = await cloud.failingDeploy(kafka(3));
      expect(said).toContain('first-4 cannot leave first: refused');
      expect(said).toContain('second-4 cannot leave second: refused');
      const done = cloud.matching(OPERATION).map((event) => event.split(' ', 2).join(' '));
      expect(done, `${attempt} attempt`).toEqual([]);
    }
  });

  test('closes after the broker has left, which it does once', async () => {
    await cloud.deploy(kafka(3));
    expect(cloud.matching(/kafka-node leave/)).toHaveLength(2);
    cloud.expectOrder(/^first-\d: .*kafka-node leave/, /^delete alicloud_slb_/);
    cloud.expectOrder(/^second-\d: .*kafka-node leave/, /^delete alicloud_nlb_/);
    expect(cloud.matching(new RegExp(`^delete ${port}`))).toHaveLength(9);
  });

  test('of another front end is there, with its name, before brokers advertise it', async () => {
    const changed = kafka(3, 'network');
    for (const of of [/^create alicloud_nlb_listener /, /^create alicloud_pvtz_zone_record /]) {
      // The previous attempt may have created the DNS record.
      for (const { type, id, values } of cloud.provider.resources('alicloud_pvtz_zone_record'))
        if (values['rr'] === 'first-nlb') cloud.provider.remove(type, id);
      cloud.rejections = [{ of }];
      await cloud.failingDeploy(changed);
      expect(cloud.matching(/^first-\d: /)).toEqual([]);
    }
    cloud.rejections = [];
    await cloud.deploy(changed);
    cloud.expectOrder(OPERATION, /^first-\d: /);
    await cloud.expectNoChanges();
  });
});
