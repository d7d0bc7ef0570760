import { once } from 'node:events';
import { connect } from 'node:http2';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { Product, ROWS } from '../../test/e2e/contract/rows';
import { Traffic } from '../../test/e2e/traffic/traffic';

/** For each product, the port between its nodes and the name of the certificate that the port presents. */
const BETWEEN_NODES: Partial<Record<Product, readonly [number, string]>> = {
  kafka: [9091, 'nodes'],
  zookeeper: [3888, 'nodes'],
  valkey: [6380, 'renewed'],
  rabbitmq: [25_672, 'nodes'],
};

/** Connects to a port with HTTP/2 without TLS. Resolves to the settings that the server responds with. */
async function plainAnswer(endpoint: string): Promise<string> {
  const session = connect(`http://${endpoint}`);
  const answered = once(session, 'remoteSettings', { signal: AbortSignal.timeout(10_000) });
  return answered
    .then(JSON.stringify, () => '')
    .finally(() => {
      session.destroy();
    });
}

describe.each(Object.keys(ROWS) as Product[])('%s', (product) => {
  const subnet = `172.31.${101 + Object.keys(ROWS).indexOf(product)}.0/24`;
  let deployment: DeployedRow;

  beforeAll(async () => {
    deployment = await DeployedRow.of(product, { prefix: `e2e-tls-${product}`, subnet });
    await deployment.mustApply();
  });
  afterAll(() => deployment.remove());

  if (product === 'rocketmq') {
    it('answers only clients with TLS by tls.plain false', async () => {
      const login = await deployment.loginOf('app');
      expect(await plainAnswer(login.endpoint)).not.toBe('');
      await deployment.outputOf({ tls: { ...deployment.tls, plain: false } });
      expect(await plainAnswer(login.endpoint)).toBe('');
      expect(await deployment.shown()).toEqual(['first']);
      expect(await deployment.command('status')).toMatchObject({ code: 0 });
    });
  }

  const [port, name] = BETWEEN_NODES[product] ?? [];
  if (port === undefined) return;

  it('replicates over TLS by tls.betweenNodes, takes a new pair for that, and goes back', async () => {
    const { pairs, row } = deployment;
    const tls = { ...deployment.tls, shown: pairs.issue('renewed') };
    const traffic = await Traffic.start(row.client(await deployment.loginOf('app')));
    await traffic.goesOn();
    const told = await deployment.outputOf({ tls: { ...tls, betweenNodes: pairs.issue('former') } });
    expect(told).toContain('stop now, all at the same time');
    await traffic.goesOn();
    const renewal = await deployment.outputOf({ tls: { ...tls, betweenNodes: pairs.issue('nodes') } });
    expect(renewal).not.toContain('stop now');
    expect(await deployment.shown([port])).toEqual([name]);
    await traffic.goesOn();
    expect(await deployment.outputOf({ tls })).toContain('stop now, all at the same time');
    await traffic.goesOn();
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });
});
