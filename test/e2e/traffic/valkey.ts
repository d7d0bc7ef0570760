import { createClient } from '@redis/client';
import { randomUUID } from 'node:crypto';
import { eventually } from '../../../scripts/command';
import { ask, Login } from '../valkey/replication';
import { NodeClient } from './node-client';

/** Adds numbers to a set without `WAIT`, as a client that knows one address and has no time limit. */
export function valkeyClient(login: Login): NodeClient {
  const key = `orders:${randomUUID()}`;
  const { host, port, ca, ...user } = login;
  const socket = { host, port, reconnectStrategy: 100 };
  return new NodeClient(async () => {
    const client = createClient({
      ...user,
      socket: ca === undefined ? socket : { ...socket, tls: true, ca },
    });
    await client.on('error', () => undefined).connect();
    return {
      send: (id) => client.sAdd(key, id),
      readBack: () => eventually('the set', 30, () => ask(login, 'SMEMBERS', key) as Promise<string[]>),
      close: () => {
        client.destroy();
        return Promise.resolve();
      },
    };
  });
}
