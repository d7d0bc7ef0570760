import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Connection } from 'rabbitmq-client';
import { eventually, must } from '../../scripts/command';
import { ODD_CURVE, Pairs } from '../../test/command/certificates/pairs';
import type { TlsClientsSettings } from '../../test/e2e/apps/tls-clients';
import { reasonOf } from '../../test/e2e/contract/row';
import { evaluate } from '../../test/e2e/support/broker';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { drain, publish } from '../../test/e2e/support/traffic';
import { expectPlacedQueues } from './placement';

const PREFIX = 'e2e-tls-clients';
const hostsOf = (cluster: string): string[] => [1, 2, 3].map((number) => `${PREFIX}-${cluster}-${number}`);
const [FAR, NEAR] = [`${PREFIX}-far-1`, `${PREFIX}-near-1`];
const WAIT = { timeout: 120_000, interval: 1000 };
const links = new Pairs(['DNS:link']);
const servers = new Pairs(['DNS:*.example.test']);
const [former, next] = [new Pairs(['DNS:app']), new Pairs(['DNS:app'])];
const deployment = new Deployment<TlsClientsSettings>(
  {
    prefix: PREFIX,
    subnet: '172.31.111.0/24',
    authority: servers.authority,
    shown: servers.issue('first'),
    clientAuthority: former.authority,
    link: { ...links.issue('link'), authority: links.authority },
  },
  'tls-clients',
);

/** Connects to a node of `far` with a certificate from `issuer`. Resolves once the client has logged in. */
async function logIn(issuer: Pairs, index = 0): Promise<Connection> {
  const { addresses, password } = await deployment.outputs<{ addresses: string[]; password: string }>();
  const { certificate, key } = issuer.issue('app');
  const own = { cert: readFileSync(certificate), key: readFileSync(key) };
  const tls = { ca: servers.authority, servername: 'mq.example.test', ...own };
  const connection = new Connection({
    hostname: addresses[index] ?? '',
    port: 5671,
    username: 'app',
    password,
    tls,
  });
  onTestFinished(() => {
    connection.unsafeDestroy();
  });
  await once(connection, 'connection');
  return connection;
}

/** Lists the connections to `host` that have the links' certificate. */
async function linksTo(host: string): Promise<readonly string[]> {
  const list =
    '[rabbit_reader:info(Pid, [peer_cert_subject]) || Pid <- rabbit_networking:local_connections()].';
  return (await evaluate(host, list)).match(/CN=link/g) ?? [];
}

beforeAll(() => deployment.mustApply());

afterAll(async () => {
  await deployment.remove();
  for (const each of [servers, links, former, next]) each.remove();
});

it('places the leaders and replicas of the queues of a first deploy', () => expectPlacedQueues(FAR));

it('links to a broker whose certificate has a wildcard', async () => {
  // Two shovels and a federation link.
  await expect.poll(async () => (await Promise.all(hostsOf('far').map(linksTo))).flat().length, WAIT).toBe(3);
  const status = await deployment.brokers('status', '--verbose');
  expect(status.code, status.output).toBe(0);
});

it('shows its client certificate to each node, and moves a backlog after the loss of its own', async () => {
  const reached = new Set<string>();
  // A link picks a node at random.
  await eventually('a link to each node', 240, async () => {
    for (const host of hostsOf('far')) {
      if ((await linksTo(host)).length === 0) continue;
      reached.add(host);
      await evaluate(host, 'rabbit_networking:close_all_connections("again").');
    }
    return reached.size === 3 || undefined;
  });
  const client = await logIn(former);
  for (const host of hostsOf('near')) {
    await must('docker', 'kill', host);
    await publish(client, 'inbound', 1200);
    expect((await drain(client, 'orders', 1200)).size, `without ${host}`).toBe(1200);
    await must('docker', 'start', host);
    await eventually('all serve', 180, () => deployment.succeeds('status'));
  }
});

it('accepts a new client CA immediately, while a client is connected', async () => {
  const before = await containers(hostsOf('far'));
  const open = await logIn(former);
  const cuts: unknown[] = [];
  open.on('error', (error) => cuts.push(error));
  expect(await reasonOf(logIn(next))).toMatch(/unknown ca|ECONNRESET/i);
  await deployment.outputOf({ clientAuthority: next.authority });
  for (const index of [0, 1, 2]) {
    expect(await reasonOf(logIn(next, index))).toBeUndefined();
    expect(await reasonOf(logIn(former, index))).toMatch(/unknown ca|ECONNRESET/i);
  }
  expect([cuts, open.ready, await containers(hostsOf('far'))]).toEqual([[], true, before]);
});

it('proves a pair also on a port that wants the PROXY protocol', async () => {
  const rejection = await deployment.errorOf({ shown: servers.issue('odd', ODD_CURVE) });
  expect(rejection).toMatch(
    new RegExp(`${PREFIX}-near-\\d: tls is rejected: port 5671 fails the TLS handshake`),
  );
  expect(await deployment.outputOf({ shown: servers.issue('renewed') })).toContain(`${NEAR}: changed`);
});
