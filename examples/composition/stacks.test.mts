// Needs no account, no Docker and no Terraform.
import { TerraformStack, Testing } from 'cdktf';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApplicationStack, BrokerStack, NetworkStack } from './stacks.mts';

function createStacks(...applications: readonly string[]): readonly [BrokerStack, ...TerraformStack[]] {
  const app = Testing.app();
  const { network } = new NetworkStack(app, 'network', '10.0.0.0/16');
  const brokers = new BrokerStack(app, 'brokers', { network, deletionProtection: true });
  const props = { network, cluster: brokers.cluster, routingKey: 'order.*' };
  return [brokers, ...applications.map((name) => new ApplicationStack(app, name, props))];
}

void test('the brokers are protected from deletion', () => {
  const [brokers] = createStacks();
  const json = Testing.synth(brokers, true);
  assert.ok(Testing.toHaveResourceWithProperties(json, 'alicloud_instance', { deletion_protection: true }));
});

void test('an application opens the AMQP port for itself, and deploys after the brokers', () => {
  const [brokers, shop] = createStacks('shop');
  assert.ok(shop);
  const json = Testing.synth(shop, true);
  assert.ok(
    Testing.toHaveResourceWithProperties(json, 'alicloud_security_group_rule', { port_range: '5672/5672' }),
  );
  assert.ok(shop.dependsOn(brokers));
});

void test('another application does not change the broker stack', () => {
  const [[before], [after]] = [createStacks('shop'), createStacks('shop', 'billing')];
  assert.equal(Testing.synth(after, true), Testing.synth(before, true));
});
