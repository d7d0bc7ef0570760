import { once } from 'node:events';
import { AddressInfo, createServer, Server } from 'node:net';
import { openPorts, publish } from '../../lib/docker/agent/forwarders';
import { AgentPorts } from '../../lib/docker/agent/request';
import * as engines from '../../lib/rollout/agent/engine/engine';
import { FakeEngine } from './fake-engine';

const COLIMA = 'unix:///Users/ann/.colima/default/docker.sock';

let other: Server;
let port: number;

beforeEach(async () => {
  vi.spyOn(console, 'log').mockReturnValue();
  vi.spyOn(engines, 'pause').mockResolvedValue();
  other = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(other, 'listening');
  ({ port } = other.address() as AddressInfo);
});

afterEach(() => {
  other.close();
  vi.restoreAllMocks();
});

function portsOn(prefix: string): AgentPorts {
  const at = `${prefix}${port}`;
  return {
    ...{
      name: 'net.ports',
      labels: {},
      network: 'net',
      subnet: '172.29.0.0/28',
      reserved: [],
      advertised: [],
    },
    forwarders: [
      { name: 'ours', title: 'amqp of front', at, port, innerPort: 5672, image: 'sha256:1', config: '' },
    ],
  };
}

/** @param answers standard output by the start of a command */
function engineAt(address: string, answers: Readonly<Record<string, string>> = {}): FakeEngine {
  const all = Object.entries({ 'context inspect': `${address}\n`, ...answers });
  return new FakeEngine((line) => ({ stdout: all.find(([start]) => line.startsWith(start))?.[1] ?? '' }));
}

const listPublished = (engine: FakeEngine): readonly string[] =>
  engine.with('run').filter((line) => line.includes('--publish='));

describe('a port on which a program of this computer listens', () => {
  it.each([
    [COLIMA, '127.0.0.1:', openPorts],
    [COLIMA, '0.0.0.0:', publish],
    ['tcp://localhost:2375', '', openPorts],
  ])('fails the deploy to %s, for the address "%s"', async (address, prefix, step) => {
    const engine = engineAt(address);
    await expect(step(engine, portsOn(prefix))).rejects.toHaveProperty(
      'message',
      `amqp of front cannot be published on ${prefix}${port}: another program on this computer listens on the port; stop that, or publish another port`,
    );
    expect(listPublished(engine)).toEqual([]);
  });

  it('names a container that has it', async () => {
    const engine = engineAt(COLIMA, { 'ps --format': `theirs 127.0.0.1:${port}->80/tcp\n` });
    await expect(openPorts(engine, portsOn('127.0.0.1:'))).rejects.toThrow('taken by container theirs; stop');
  });

  it.each([
    ['ssh://ops@build.invalid', '127.0.0.1:'],
    ['tcp://build.invalid:2376', '127.0.0.1:'],
    [COLIMA, '[::1]:'],
  ])('is published on %s, for the address %s', async (address, prefix) => {
    const engine = engineAt(address);
    await openPorts(engine, portsOn(prefix));
    expect(listPublished(engine)).toHaveLength(1);
  });

  it.each(['running', 'paused'])('is published again if it is our own %s forwarder', async (status) => {
    const engine = engineAt(COLIMA, {
      'ps --all --filter=label': 'ours\n',
      'ps --format': status === 'paused' ? `ours 127.0.0.1:${port}->5672/tcp\n` : '',
      inspect: `${status} ${port} outdated 172.29.0.13 127.0.0.1`,
    });
    await publish(engine, portsOn('127.0.0.1:'));
    expect(listPublished(engine)).toHaveLength(1);
  });

  it('is published if it closes within seconds, as after a destroy', async () => {
    vi.mocked(engines.pause).mockImplementation(async () => {
      await once(other.close(), 'close');
    });
    const engine = engineAt(COLIMA);
    await openPorts(engine, portsOn('127.0.0.1:'));
    expect(listPublished(engine)).toHaveLength(1);
  });
});
