import { afterEach, beforeEach, expect, test } from 'vitest';
import { IngressSettings } from '../../test/e2e/apps/ingress';
import { ScriptedCloud } from '../../test/e2e/ecs/scripted-cloud';

const SPOT = { spot_strategy: 'SpotWithPriceLimit', spot_price_limit: 0.35 };
const SUBSCRIPTION = { instance_charge_type: 'PrePaid', period: 12 };
/** Matches every operation that takes a broker out of service. */
const HARM = /^delete |power off|systemctl (stop|disable)|kafka-node leave|before-stop/;

let cloud: ScriptedCloud;

beforeEach(async () => {
  cloud = new ScriptedCloud();
  await cloud.start();
});

afterEach(() => {
  cloud.remove();
});

function kafka(settings: Omit<IngressSettings, 'kafka'>, hosts = 3): IngressSettings {
  return { kafka: { kafka: { hosts, frontEnd: 'classic' } }, ...settings };
}

/** Lists an attribute of the machines, in the order of their hosts. */
function machines(attribute: string): readonly unknown[] {
  return cloud.provider
    .resources('alicloud_instance')
    .map(({ values }) => values)
    .sort((one, other) =>
      JSON.stringify(one['instance_name']).localeCompare(JSON.stringify(other['instance_name'])),
    )
    .map((values) => values[attribute]);
}

test('spot instances are made under protection, and get another type by a replacement only', async () => {
  const spot = { instance: SPOT, deletionProtection: true };
  await cloud.deploy(kafka(spot));
  expect(machines('spot_strategy')).toEqual(Array(3).fill(SPOT.spot_strategy));
  await cloud.expectNoChanges();
  expect(await cloud.failingDeploy(kafka(spot), 'kafka-2')).toContain('has lifecycle.prevent_destroy set');
  expect(await cloud.failingDeploy(kafka({ deletionProtection: true }))).toContain(
    'machine kafka-1 is a spot instance, which the cloud does not protect',
  );

  const larger = kafka({ instance: SPOT, instanceType: 'ecs.g8i.xlarge' });
  expect(await cloud.failingDeploy(larger)).toContain(
    'kafka-1 is a spot instance, so its type cannot change from ecs.g8i.large to ecs.g8i.xlarge',
  );
  expect(cloud.matching(HARM)).toEqual([]);
  expect(await cloud.deploy(larger, 'kafka-2')).toContain(
    'kafka-3 is a spot instance, so its type cannot change',
  );
  expect(cloud.matching(/power off/)).toEqual([]);
  expect(machines('instance_type')).toEqual(['ecs.g8i.large', 'ecs.g8i.xlarge', 'ecs.g8i.large']);
});

test('machines that become spot instances one by one are protected as far as the cloud allows', async () => {
  await cloud.deploy(kafka({}));
  await cloud.deploy(kafka({ instance: SPOT }), 'kafka-2');
  await cloud.deploy(kafka({ instance: SPOT, deletionProtection: true }));
  expect(machines('deletion_protection')).toEqual([true, false, true]);
  await cloud.expectNoChanges();
});

test('a subscription keeps its auto-renewal, and ends while protection is on', async () => {
  await cloud.deploy(kafka({ instance: SUBSCRIPTION, deletionProtection: true }));
  for (const { type, id } of cloud.provider.resources('alicloud_instance'))
    cloud.provider.change(type, id, { renewal_status: 'AutoRenewal', auto_renew_period: 12 });
  await cloud.expectNoChanges();

  const byUse = kafka({ instance: { instance_charge_type: 'PostPaid' }, deletionProtection: true });
  await cloud.deploy(byUse);
  expect(machines('instance_charge_type')).toEqual(Array(3).fill('PostPaid'));
  await cloud.deploy(byUse);
  expect(machines('deletion_protection')).toEqual([true, true, true]);
});

test('a subscription keeps running when Terraform would not delete it', async () => {
  const paid = { instance: SUBSCRIPTION };
  await cloud.deploy(kafka(paid, 4));
  const sentence = 'is a subscription, which Terraform does not delete: convert it to pay-as-you-go';
  const shrink = await cloud.failingDeploy(kafka(paid));
  expect(shrink).toContain(`kafka-4 ${sentence}`);
  expect(shrink).not.toContain('cdktf-brokers replace');
  expect(cloud.matching(HARM)).toEqual([]);
  const replacement = await cloud.failingDeploy(kafka(paid, 4), 'kafka-2');
  expect(replacement).toContain(`kafka-2 ${sentence}`);
  expect(replacement).toContain('new system disk instead, run: npx cdktf-brokers replace kafka-2');
  expect(cloud.matching(HARM)).toEqual([]);

  for (const { type, id } of cloud.provider.resources('alicloud_ecs_disk_attachment').slice(0, 1))
    cloud.provider.remove(type, id);
  await cloud.deploy(kafka(paid, 4));
  expect(cloud.matching(/^create alicloud_ecs_disk_attachment/)).toHaveLength(1);

  const forced = { instance: { ...SUBSCRIPTION, force_delete: true } };
  await cloud.deploy(kafka(forced, 4));
  await cloud.deploy(kafka(forced));
  expect(machines('instance_name')).toEqual(['kafka-1', 'kafka-2', 'kafka-3']);
  await cloud.destroy();
});

test('no machine stops for a type that it cannot get', async () => {
  await cloud.deploy(kafka({}));
  cloud.provider.faults.add({ kind: 'no-stock', instanceType: 'ecs.g8i.xlarge' });
  for (const [instanceType, reason] of [
    ['ecs.g8i.xlarge', 'it is sold out'],
    ['ecs.g8j.xlarge', 'the cloud offers no change from ecs.g8i.large to it'],
  ] as const) {
    expect(await cloud.failingDeploy(kafka({ instanceType }))).toContain(
      `kafka-1 cannot change to ${instanceType} in its zone, because ${reason}`,
    );
    expect(cloud.matching(HARM)).toEqual([]);
  }
  await cloud.deploy(kafka({ instanceType: 'ecs.g8i.2xlarge' }));
  expect(machines('instance_type')).toEqual(Array(3).fill('ecs.g8i.2xlarge'));
});
