// Removes the last upstream of a federated exchange while a client publishes to that exchange.
import { setTimeout as pause } from 'node:timers/promises';
import { eventually, must } from '../../scripts/command';
import { RemovedUpstreamSettings } from './apps/removed-upstream';
import { Deployment, Outputs } from './support/deployment';
import { ask } from './support/management';
import { announce, connect } from './support/traffic';

const PREFIX = 'e2e-unlink';

describe.each(['vhost', 'cluster'] as const)('an upstream for another %s', (downstream) => {
  const settings = { prefix: PREFIX, subnet: '172.30.26.0/24', downstream, isLinked: true };
  const downHost = `${PREFIX}-${downstream === 'vhost' ? 'up' : 'down'}-1`;
  let deployment: Deployment<RemovedUpstreamSettings>;
  let outputs: Outputs;

  async function listLinkObjects(): Promise<string[]> {
    const list = (kind: string): Promise<{ name: string }[]> =>
      ask(outputs, outputs.management_urls[0] ?? '', `/api/${kind}/%2F?disable_stats=true`);
    const names = [...(await list('queues')), ...(await list('exchanges'))].map(({ name }) => name);
    return names.filter((name) => name.startsWith('federation: '));
  }

  /** A suspended link stays connected, and acknowledges nothing. */
  function setLink(state: 'suspend' | 'resume'): Promise<string> {
    const links =
      'Pid <- processes(), {rabbit_federation_exchange_link, _, _} <- [proc_lib:translate_initial_call(Pid)]';
    return must(
      'docker',
      'exec',
      downHost,
      '/opt/brokers/bin/rabbitmq-eval',
      `[sys:${state}(Pid) || ${links}].`,
    );
  }

  beforeAll(async () => {
    deployment = new Deployment<RemovedUpstreamSettings>(settings, 'removed-upstream');
    await deployment.mustApply();
    outputs = await deployment.outputs();
    await eventually('the link', 60, async () => (await listLinkObjects())[1]);
  });
  afterAll(() => deployment.remove());

  it('is not removed while its queue has messages', async () => {
    const connection = connect(outputs);
    await setLink('suspend');
    await announce(connection, 'events', 0, 1100);
    await connection.close();
    const error = await deployment.errorOf({ isLinked: false }).finally(() => setLink('resume'));
    expect(error).toMatch(/cannot be removed while its queue "federation: events -> .* has messages/);
    expect(await listLinkObjects()).toHaveLength(2);
  });

  it('is removed under traffic, and the publishers of its exchange continue', async () => {
    const connection = connect(outputs);
    const publisher = connection.createPublisher({ confirm: true, maxAttempts: 1 });
    const errors = new Set<string>();
    const stop = new AbortController();
    const traffic = (async () => {
      while (!stop.signal.aborted) {
        await publisher
          .send({ exchange: 'events', durable: true }, 'x')
          .catch((error: unknown) => errors.add(String(error)));
        await pause(100);
      }
    })();
    const output = await deployment.outputOf({ isLinked: false }).finally(() => {
      stop.abort();
    });
    await traffic;
    await publisher.close();
    await announce(connection, 'events', 0, 100);
    await connection.close();
    // A downstream restarts without its upstreams, which interrupts a publisher on the same host.
    expect(
      [...errors].filter((error) => downstream === 'cluster' || error.includes('exchange type')),
    ).toEqual([]);
    expect(await listLinkObjects(), output).toEqual([]);
    expect(output).toContain(`disabled plugin rabbitmq_federation on ${PREFIX}-up-1`);
    await deployment.succeeds('status');
  });
});
