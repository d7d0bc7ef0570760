import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { expect } from 'vitest';
import { Access, open } from '../traffic/rabbitmq';
import { Deployment } from './deployment';
import { succeeding } from './first-project';

const PAID = Array.from({ length: 70 }, (_, number) => `paid-${number}`);

/**
 * Deploys the `BillingStack` of an app, expects that its user gets the messages of its binding, and loses its access
 * when the stack is destroyed.
 * @param publisher a user of the cluster's own stack
 */
export async function expectBillingStack(
  deployment: Pick<Deployment, 'cdktf' | 'directory' | 'succeeds'>,
  publisher: Access,
): Promise<void> {
  await succeeding(deployment.cdktf('deploy', '*', '--auto-approve', '--skip-provider-lock'));
  expect(await deployment.succeeds('status', 'billing')).toContain('match the code');
  const own = open(publisher, 30_000);
  const shop = own.createPublisher({ confirm: true });
  for (const body of PAID) {
    await shop.send({ exchange: 'shop', routingKey: 'order.paid', durable: true }, body);
    await shop.send({ exchange: 'shop', routingKey: 'order.placed', durable: true }, 'not bound');
  }
  await shop.close();
  await own.close();

  const state = readFileSync(join(deployment.directory, 'terraform.billing.tfstate'), 'utf8');
  const { outputs } = JSON.parse(state) as { outputs: { uri: { value: string } } };
  const billing = new Connection(outputs.uri.value);
  try {
    const take = async (): Promise<unknown> =>
      (await billing.basicGet({ queue: 'invoices', noAck: true }))?.body;
    for (const body of [...PAID, undefined]) expect(await take()).toBe(body);
  } finally {
    await billing.close();
  }
  await succeeding(deployment.cdktf('destroy', 'billing', '--auto-approve', '--skip-provider-lock'));
  const refused = new Connection(outputs.uri.value);
  const ended = once(refused, 'connection').finally(() => {
    refused.unsafeDestroy();
  });
  await expect(ended).rejects.toThrow('ACCESS_REFUSED');
}
