import { createClient } from '@redis/client';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { ProductMachines } from './support/product-machines';
import { ask, Login } from './valkey/replication';

const KEY = 'orders';

let machines: ProductMachines;

beforeAll(async () => {
  machines = await ProductMachines.start({
    architecture: 'valkey',
    frontEnd: 'haproxy-keepalived',
    cidr: '172.26.52.0/22',
    registryAddress: '172.26.55.5',
    // Five machines share the processor, so a primary may stall without having failed.
    settings: { downAfterMilliseconds: 5000 },
  });
});

afterAll(() => machines.remove());

/** Describes the login of applications at the first address of an output. */
function appAt(output: 'primary_address' | 'sentinels'): Login {
  const outputs = machines.environments.outputs('prod');
  const [host, port] = String(outputs[output]).split(/[:,]/);
  return {
    host,
    port: Number(port),
    username: outputs['app_name'],
    password: outputs['app_password'],
  } as Login;
}

/** Adds numbers to a set until `signal` ends it. Notes in `acknowledged` those that a replica has as well. */
async function write(login: Login, acknowledged: string[], signal: AbortSignal): Promise<void> {
  const { host, port, ...user } = login;
  const socket = { host, port, reconnectStrategy: 100 };
  const client = createClient({ ...user, socket, disableOfflineQueue: true });
  await client.on('error', () => undefined).connect();
  for (let number = 0; !signal.aborted; number++) {
    // Both commands leave in one pipeline, since WAIT speaks only of its own connection.
    const answers = Promise.all([
      client.sAdd(KEY, String(number)),
      client.sendCommand(['WAIT', '1', '2000']),
    ]);
    const [, replicas] = await answers.catch(() => []);
    if (Number(replicas) >= 1) acknowledged.push(String(number));
    await pause(20);
  }
  client.destroy();
}

describe('Valkey on machines', () => {
  it('is deployed when it serves, and has no changes after it', async () => {
    const { environments } = machines;
    const deployed = await environments.deploy('prod');
    expect(deployed.code, deployed.output).toBe(0);
    expect(await ask(appAt('primary_address'), 'SET', 'greeting', 'hello')).toBe('OK');
    const name = String(environments.outputs('prod')['primary_name']);
    const named = await ask(appAt('sentinels'), 'SENTINEL', 'get-master-addr-by-name', name);
    expect(named).toEqual([(await machines.leader('server')).address, '6379']);
    expect((await environments.plan('prod')).output).toContain('No changes.');
    expect(environments.transcript).not.toContain(appAt('sentinels').password);
  });

  it("loses nothing after WAIT when the power of the primary's machine is cut, which comes back by itself", async () => {
    const primary = await machines.leader('server');
    const acknowledged: string[] = [];
    const flows = (): Promise<true> => {
      const enough = acknowledged.length + 10;
      return eventually('writes', 120, () => Promise.resolve(acknowledged.length >= enough || undefined));
    };
    const end = new AbortController();
    const writing = write(appAt('primary_address'), acknowledged, end.signal);
    try {
      await flows();
      await primary.powerOff();
      await flows();
      await primary.boot();
      console.log(await machines.whole());
      await flows();
    } finally {
      end.abort();
    }
    await writing;
    console.log(`a machine without power: ${acknowledged.length} writes acknowledged`);
    // The server that was away must have every write.
    const returned = { ...appAt('primary_address'), host: primary.address };
    const lost = await eventually('the last write on the server that was away', 60, async () => {
      const kept = new Set((await ask(returned, 'SMEMBERS', KEY)) as string[]);
      return kept.has(acknowledged.at(-1) ?? '') ? acknowledged.filter((each) => !kept.has(each)) : undefined;
    });
    expect(lost).toEqual([]);
    expect((await machines.environments.plan('prod')).output).toContain('No changes.');
  });
});
