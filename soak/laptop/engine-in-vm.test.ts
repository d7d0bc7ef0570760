import { join } from 'node:path';
import { must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { ROOT } from '../../scripts/load';
import { MachineNetwork } from '../../simulator/lib';
import { succeeding } from '../../test/e2e/support/first-project';
import { EngineInVm } from './engine-in-vm';
import { Laptop } from './laptop';

const DEMO = 'npm run --silent demo';
/** The demo's port for AMQP, in stacks/app.ts. */
const PORT = 5680;
const OTHER_PROGRAM = `node -e 'net.createServer((socket) => socket.destroy()).listen(${PORT}, "127.0.0.1")'`;
const TEST_MILLISECONDS = 1_800_000;

let network: MachineNetwork;
let engine: EngineInVm | undefined;
let laptop: Laptop;

const run = (line: string): Promise<string> => succeeding(laptop.run(laptop.repository, line));

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-in-vm', '172.30.83.0/24');
  laptop = await Laptop.create({ node: 26, npm: 11 });
  laptop.environment['PATH'] = `${join(laptop.home, 'bin')}:/usr/bin:/bin`;
  // The laptop will have no network, so it gets its packages first.
  await laptop.copy(join(ROOT, 'node_modules'), 'repository/node_modules');
  engine = await EngineInVm.start(network, laptop);
  await engine.load(engineImages().rabbitmq, engineImages().proxy);
});

afterAll(async () => {
  engine?.disconnect();
  await network.remove();
  laptop.remove();
});

describe('a checkout, with an engine whose containers cannot be reached by their addresses', () => {
  it('meets a user who is not root, has only a loopback interface, and sees only that engine', async () => {
    expect(await run('id -u')).toMatch(/^[1-9]/);
    expect(await run(`node -p 'Object.keys(os.networkInterfaces()).join()'`)).toBe('lo\n');
    expect(await run('ls /var/run/ && docker info --format {{.Name}}')).toBe('engine\n');
  });

  it('fails the demo while another program holds one of its ports', async () => {
    const line = `{ ${OTHER_PROGRAM} & }; ${DEMO}; code=$?; kill $!; exit $code`;
    const { code, output } = await laptop.run(laptop.repository, line);
    expect(output).toContain(`cannot be published on 127.0.0.1:${PORT}: another program on this computer`);
    expect(code).toBe(1);
  });

  it('runs the demo, and changes nothing the second time', async () => {
    expect(await run(DEMO)).toMatch(/^consumed: 5000 messages, 0 lost/m);
    expect(await run(DEMO)).toMatch(/No changes[^]*^consumed: 5000 messages, 0 lost/m);
    expect(await must('docker', 'ps', '--quiet', '--filter=label=cdktf-brokers.network=brokers')).toBe('');
  });

  it('opens a closed port again, although it is still forwarded for a moment', async () => {
    const output = await run(`docker rm --force proxy.amqp.port-${PORT} && ${DEMO}`);
    expect(output).toMatch(/published on 127\.0\.0\.1:5680[^]*^consumed: 5000 messages, 0 lost/m);
  });

  it('removes the demo', async () => {
    await run(`${DEMO} -- --down`);
    expect(await run('docker ps --all --quiet')).toBe('');
  });

  it.each(['demo -- --platform ssh', 'demo:prod'])('names what works instead of %s', async (script) => {
    const { code, output } = await laptop.run(laptop.repository, `npm run --silent ${script}`);
    expect(output).toMatch(/This needs Linux with a local Docker engine.*npm run demo/);
    expect(code).toBe(1);
  });

  it('passes npm test', { timeout: TEST_MILLISECONDS }, async () => {
    const output = await run('npm test');
    expect(output).toMatch(/^test\/parsers\/rabbitmq\.test\.ts: \d+ passed, 0 failed/m);
    expect(output).not.toContain('Leaves out');
  });
});
