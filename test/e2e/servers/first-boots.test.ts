// Boots each product once on as few servers as possible. Valkey has its own full life cycle test on servers.
import { expect, it, onTestFinished } from 'vitest';
import { Servers } from '../../../simulator/lib';
import { DeployedRow } from '../contract/deployed-row';

const SUBNET = '172.25.25.0/24';

it.for([
  ['rabbitmq', 1, {}],
  ['zookeeper', 3, {}],
  ['kafka', 1, {}],
  ['rocketmq', 1, { copies: 1, replication: 'async', settings: {} }],
] as const)('%s is healthy on own servers, and has an empty second diff', async ([product, hosts, props]) => {
  const servers = await Servers.start('e2e-servers-first-boot', SUBNET, { count: hosts });
  onTestFinished(() => servers.remove());
  const cluster = await DeployedRow.of(product, {
    ...{ prefix: 'e2e-ssh-first-boot', subnet: SUBNET, front: { hosts: 1 }, props: { hosts, ...props } },
    servers: { machines: servers.logins, sshConfig: servers.sshConfig },
  });
  onTestFinished(() => cluster.remove());
  expect((await cluster.command('status')).output).toMatch(/^\S+ is not deployed$/m);
  await cluster.mustApply();
  await cluster.expectRoundTrip();
  expect((await cluster.plan()).output).toContain('No changes.');
});
