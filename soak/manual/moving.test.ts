// Deploys the manual's TypeScript for brokers that this library does not run, beside a cluster of RabbitMQ 3.13.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { removeOldCluster, startOldCluster } from '../support/old-cluster';
import { PageDeployment, readProgram, WAIT } from './page-deployment';

/** Has another prefix, since a deployment removes all that has its own. */
const OLD = 'e2e-by-hand';
const HOSTS = [1, 2].map((number) => ({
  name: `${OLD}-${number}`,
  address: `172.26.188.1${number}`,
  /** Its address in the network of the new cluster. */
  shared: `172.26.187.20${number}`,
}));
const PASSWORD = 'the-old-password';
const INVOICES = 25;
const deployment = new PageDeployment('e2e-moving', '172.26.187.0/24');

const onOldNode = (...words: readonly string[]): Promise<string> =>
  must('docker', 'exec', `${OLD}-1`, 'rabbitmqctl', ...words);
const withOldAddresses = (text: string): string =>
  text.replace(/mq-([12a])\.corp\.example/g, (_, host: string) => HOSTS[host === '2' ? 1 : 0]?.shared ?? '');

async function publishInvoices(address: string): Promise<void> {
  const connection = new Connection(`amqp://admin:${PASSWORD}@${address}`);
  const publisher = connection.createPublisher({ confirm: true });
  for (let n = 0; n < INVOICES; n++)
    await publisher.send({ routingKey: 'invoices', durable: true }, 'an invoice');
  await publisher.close();
  await connection.close();
}

async function expectMovedInvoices(count: number): Promise<void> {
  const list = (): Promise<string> => deployment.cli('rabbitmq', 'rabbitmqctl', 'list_queues');
  await expect.poll(list, WAIT).toMatch(new RegExp(`^invoices\\s+${count}$`, 'm'));
}

beforeAll(async () => {
  await removeOldCluster(OLD, HOSTS);
  await must('docker', 'network', 'create', '--subnet', '172.26.188.0/24', OLD);
  await startOldCluster(OLD, HOSTS);
  await onOldNode('add_user', 'admin', PASSWORD);
  await onOldNode('set_user_tags', 'admin', 'administrator');
  await onOldNode('set_permissions', 'admin', '.*', '.*', '.*');
  const connection = new Connection(`amqp://admin:${PASSWORD}@${HOSTS[0]?.address}`);
  await connection.queueDeclare({ queue: 'invoices', durable: true });
  await connection.close();
  deployment.environment = { TF_VAR_old_password: PASSWORD };
});

afterAll(async () => {
  await removeOldCluster(OLD, HOSTS);
  await deployment.remove();
});

it('imports the definitions, and shovels the messages that wait', async () => {
  await publishInvoices(HOSTS[0]?.address ?? '');
  const exported = await onOldNode('export_definitions', '--silent', '-');
  writeFileSync(join(deployment.directory, 'definitions.json'), exported);
  const withoutShovel = (text: string): string => text.replace(/^ *const old = [^]*(?=app\.synth)/m, '');
  expect(await deployment.deployPage('moving', withoutShovel)).toContain('rabbitmq is healthy');
  for (const { name, shared } of HOSTS)
    await must('docker', 'network', 'connect', '--ip', shared, 'e2e-moving-network', name);
  expect(await deployment.deployPage('moving', withOldAddresses)).toContain('rabbitmq is healthy');
  await expectMovedInvoices(INVOICES);
  expect(await deployment.cli('rabbitmq', 'rabbitmqctl', 'list_queues', 'name', 'type')).toMatch(
    /^invoices\s+quorum$/m,
  );
});

it('forwards to the old cluster with the second pair of the page on proxies', async () => {
  const [block = ''] = /^const nodes = .*\n.*'legacy'.*$/m.exec(readProgram('proxies')) ?? [];
  const lines = [
    block.replace('new brokers', 'const pair = $&'),
    "new (require('cdktf').TerraformOutput)(stack, 'endpoint', { value: pair.endpoint('amqp') });",
  ];
  const status = await deployment.deployPage('moving', (text) =>
    withOldAddresses(text.replace('app.synth();', lines.join('\n'))),
  );
  expect(status).toContain('legacy is healthy');
  await publishInvoices((await deployment.outputs<{ endpoint: string }>()).endpoint);
  await expectMovedInvoices(2 * INVOICES);
});
