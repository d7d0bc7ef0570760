import { once } from 'node:events';
import { connect, createServer, Socket } from 'node:net';
import { afterAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { stretched } from '../../scripts/time-limit';
import type { ProxyHostsSettings } from '../../test/e2e/apps/proxy-hosts';
import { Deployment } from '../../test/e2e/support/deployment';

const PREFIX = 'e2e-proxy-hosts';
/** The server listens on the network's first address, which this machine has. */
const SERVER = { address: '172.27.42.1', port: 25_111 };
const FLOATING = '172.27.42.10';
const WAIT = { timeout: stretched(30_000), interval: 500 };
const deployment = new Deployment<ProxyHostsSettings>(
  {
    prefix: PREFIX,
    image: engineImages().proxy,
    subnet: '172.27.42.0/24',
    server: SERVER,
    hosts: 1,
    floatingAddress: FLOATING,
  },
  'proxy-hosts',
);
/** Responds with the address of the proxy that connects. */
const server = createServer((socket) => {
  socket.on('error', () => socket.destroy()).on('data', () => socket.write(String(socket.remoteAddress)));
});

const hostName = (number: number): string => `${PREFIX}-proxy-${number}`;
const addressOf = (number: number): string => `172.27.42.1${number}`;
const open = (address: string): Socket => connect(SERVER.port, address).on('error', () => undefined);

/** Returns the address of the proxy that handles `socket`, or `none`. */
async function proxyOf(socket: Socket): Promise<string> {
  socket.write('?');
  const signal = AbortSignal.timeout(stretched(2000));
  return once(socket, 'data', { signal }).then(String, () => 'none');
}

async function proxyAt(address: string): Promise<string> {
  const socket = open(address);
  return proxyOf(socket).finally(() => socket.destroy());
}

async function deploy(settings: Partial<ProxyHostsSettings>): Promise<string> {
  deployment.change(settings);
  const { code, output } = await deployment.apply();
  expect(code, output).toBe(0);
  return output;
}

afterAll(async () => {
  await deployment.remove();
  server.close();
});

describe('one to four proxies', () => {
  it('hold a virtual IP with a single host', async () => {
    const listening = eventually('the network is there', 120, () =>
      once(server.listen(SERVER.port, SERVER.address), 'listening').catch(() => undefined),
    );
    await Promise.all([deploy({}), listening]);
    expect(await proxyAt(FLOATING)).toBe(addressOf(1));
  });

  it('grow to four while the holder keeps the address and its connections', async () => {
    const socket = open(FLOATING);
    expect(await proxyOf(socket)).toBe(addressOf(1));
    await deploy({ hosts: 4 });
    expect(await proxyOf(socket)).toBe(addressOf(1));
    socket.destroy();
    for (const number of [2, 3, 4]) {
      const log = async (): Promise<string> => (await run('docker', ['logs', hostName(number)])).output;
      await expect.poll(log, WAIT).toContain('Entering BACKUP STATE');
      expect(await log()).not.toContain('Entering MASTER STATE');
    }
  });

  it('hand the address on until the last host has it', async () => {
    await must('docker', 'kill', hostName(1), hostName(2));
    // Priority decides only between hosts that respond in time, so either host may get the VIP.
    const holder = await eventually('another host serves', 30, async () => {
      const address = await proxyAt(FLOATING);
      return [3, 4].find((number) => addressOf(number) === address);
    });
    await must('docker', 'stop', hostName(holder));
    await expect.poll(() => proxyAt(FLOATING), WAIT).toBe(addressOf(holder === 3 ? 4 : 3));
  });

  it('listen on their own addresses without a virtual IP, and without Keepalived', async () => {
    await deploy({ hosts: 2, floatingAddress: false });
    expect(await Promise.all([1, 2].map((number) => proxyAt(addressOf(number))))).toEqual(
      [1, 2].map(addressOf),
    );
    const processes = await must('docker', 'top', hostName(1));
    expect(processes).toContain('haproxy');
    expect(processes).not.toContain('keepalived');
    expect(await must('docker', 'exec', hostName(1), '/opt/brokers/bin/proxy-plain-describe')).toMatch(
      /^HAProxy [\d.]+$/,
    );
  });

  it('shrink to one, which reloads and keeps its connections', async () => {
    const socket = open(addressOf(1));
    expect(await proxyOf(socket)).toBe(addressOf(1));
    expect(await deploy({ hosts: 1 })).toContain(`${hostName(1)}: reloaded`);
    expect(await proxyOf(socket)).toBe(addressOf(1));
    socket.destroy();
    expect(await deployment.leftovers()).not.toContain(hostName(2));
  });

  it('get a virtual IP again', async () => {
    await deploy({ floatingAddress: FLOATING });
    expect(await proxyAt(FLOATING)).toBe(addressOf(1));
  });
});
