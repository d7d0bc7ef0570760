import { stretched } from '../../scripts/time-limit';
import { renderHaproxy } from '../../lib/proxy/config/haproxy';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { docker, ProxyContainer } from './proxy-container';
import { ProxyPlace, startProxy } from './proxy-host';

const NETWORK = `e2e-proxy-names-${process.pid}`;
const PLACE: ProxyPlace = {
  network: NETWORK,
  own: '172.27.41.21',
  floating: '172.27.41.20',
  other: '172.27.41.22',
};
const NAME = 'mq-a.brokers.test';
const WAIT = { timeout: stretched(30_000), interval: 300 };
const containers: ProxyContainer[] = [];

/** Starts a web server that answers with its own address. Docker's DNS resolves `NAME` to it. */
async function serve(address: string): Promise<ProxyContainer> {
  const server = await ProxyContainer.start(
    ['--network', NETWORK, '--ip', address, '--network-alias', NAME],
    ['busybox', 'httpd', '-f', '-p', '8080', '-h', '/etc/pages'],
    { '/etc/pages/index.html': address },
  );
  containers.push(server);
  return server;
}

const answer = (): Promise<string> =>
  fetch(`http://${PLACE.own}:8080/`, { signal: AbortSignal.timeout(stretched(2000)) }).then(
    (response) => response.text(),
    () => 'none',
  );

beforeAll(async () => {
  const { code, stderr } = await docker('network', 'create', '--subnet', '172.27.41.0/24', NETWORK);
  if (code !== 0) throw new Error(stderr);
});

afterAll(async () => {
  await Promise.all(containers.map((container) => container.remove()));
  await docker('network', 'rm', NETWORK);
});

it('starts before the names of its servers resolve, and follows a name to another address', async () => {
  const nodes = [
    { name: 'mq-a', address: NAME },
    { name: 'mq-b', address: 'never.brokers.test' },
  ];
  const listener = HaproxyListener.tcp({ nodes }, { name: 'web', targetPort: 8080, maxConnections: 100 });
  const text = renderHaproxy({ listeners: [listener.config()], health: { port: 8405, allowFrom: [] } });
  // Docker forwards unknown names to a DNS server, here to one that does not exist.
  const proxy = await startProxy(PLACE, text, {}, ['--dns', '127.0.0.1']);
  containers.push(proxy);
  await expect
    .poll(async () => (await proxy.exec('/opt/brokers/bin/proxy-ready')).stderr, WAIT)
    .toMatch(/^listener web has no healthy server: mq-a/);

  const first = await serve('172.27.41.11');
  await expect.poll(answer, WAIT).toBe('172.27.41.11');
  await docker('kill', first.id);
  await serve('172.27.41.12');
  await expect.poll(answer, WAIT).toBe('172.27.41.12');
  expect(await proxy.exec('haproxy', '-dW', '-c', '-f', '/etc/haproxy/haproxy.cfg')).toMatchObject({
    code: 0,
  });
});
