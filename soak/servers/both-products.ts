import { onTestFailed } from 'vitest';
import type { ThreeServersOutputs } from '../../test/e2e/apps/three-servers';
import { accessOf } from '../../test/e2e/contract/rabbitmq';
import { loginOf } from '../../test/e2e/contract/valkey';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { rabbitMqClient } from '../../test/e2e/traffic/rabbitmq';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { valkeyClient } from '../../test/e2e/traffic/valkey';
import { ThreeServers } from '../../test/e2e/servers/three-servers';

/** Returns the credentials of the user `app` for connections through the HAProxy pair. */
export async function loginsOf(
  deployment: ThreeServers,
): Promise<{ orders: ReturnType<typeof accessOf>; cache: ReturnType<typeof loginOf> }> {
  const { amqp, primary, password } = await deployment.outputs<ThreeServersOutputs>();
  return {
    orders: accessOf({ endpoint: amqp, user: 'app', password }),
    cache: loginOf({ endpoint: primary, user: 'app', password }),
  };
}

/**
 * Runs `change` while a RabbitMQ client and a Valkey client with `WAIT` write, and expects that nothing is
 * lost.
 * @param change gets a function that waits for new acknowledgements from both products
 */
export async function underTraffic(
  deployment: ThreeServers,
  what: string,
  change: (goesOn: () => Promise<unknown>) => Promise<void>,
): Promise<void> {
  const { orders, cache } = await loginsOf(deployment);
  const clients = [rabbitMqClient(orders, 'orders'), valkeyClient(cache, 'replica')];
  onTestFailed(async () => {
    await Promise.allSettled(clients.map((client) => client.close()));
  });
  const both = await Promise.all(clients.map((client) => Traffic.start(client)));
  await change(() => Promise.all(both.map((traffic) => traffic.goesOn())));
  await Promise.all(
    both.map((traffic, index) => expectNoLoss(`${what}, ${index ? 'Valkey' : 'RabbitMQ'}`, traffic)),
  );
}
