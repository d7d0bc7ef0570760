import { createClient } from '@redis/client';
import { randomUUID } from 'node:crypto';
import { eventually } from '../../../scripts/command';
import type { Confirmation } from '../valkey/checked-clients';
import { ask, Login } from '../valkey/replication';
import { NodeClient } from './node-client';

const WAIT_MILLISECONDS = 1000;

/** Adds message ids to a set, as a client that knows only one address and has no timeout. */
export function valkeyClient(login: Login, confirmation: Confirmation = 'primary'): NodeClient {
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
      send: async (id) => {
        if (confirmation === 'primary') return client.sAdd(key, id);
        // `WAIT` covers only the writes of its connection. Removing the id first makes a retry a real write
        // too.
        const pipeline = client.multi().sRem(key, id).sAdd(key, id).wait(1, WAIT_MILLISECONDS);
        const [, , replicas] = await pipeline.execAsPipelineTyped();
        return replicas > 0 || Promise.reject(new Error('no replica has it'));
      },
      readBack: () => eventually('the set', 30, () => ask(login, 'SMEMBERS', key) as Promise<string[]>),
      close: () => {
        client.destroy();
        return Promise.resolve();
      },
    };
  });
}
