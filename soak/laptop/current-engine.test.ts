import { must } from '../../scripts/command';
import { MachineNetwork } from '../../simulator/lib';
import { readmeProgramIn } from '../../test/docs/repository';
import { CurrentEngine } from '../../test/e2e/engine/current-engine';
import { useProgram } from '../../test/e2e/engine/program';
import { expectBackAfterRestart, runningOn } from '../../test/e2e/engine/restart';
import { Deployment } from '../../test/e2e/support/deployment';
import { frugalImages } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-current';
const SUBNET = '172.30.78.0/24';
const BROKER = { name: 'rabbitmq-1', address: '172.29.1.11' };
const CONNECTIONS = 3000;

const deployment = new Deployment({ prefix: `${PREFIX}-stack`, subnet: SUBNET });
let network: MachineNetwork;
let engine: CurrentEngine;

async function clients(address: string, count: number): Promise<string> {
  const { password } = await deployment.outputs<{ password: string }>();
  return engine.clients(`amqp://administrator:${password}@${address}`, count);
}

beforeAll(async () => {
  network = await MachineNetwork.create(PREFIX, SUBNET);
  engine = await CurrentEngine.start(network, '172.30.78.11');
  await engine.provideRabbitMq();
  deployment.environment = engine.environment;
  useProgram(
    deployment,
    readmeProgramIn(BROKER.address.replace(/\d+$/, '0/24')).replace('hosts: 3', 'hosts: 1'),
  );
});

afterAll(async () => {
  await network.remove();
  await deployment.remove();
  engine.remove();
});

describe("the README's stack on a current Docker, which a context names", () => {
  it('meets an engine of release 28 or later, which gives a container 1,024 open files', async () => {
    const release = await engine.docker('version', '--format={{.Server.Version}}');
    expect(Number.parseInt(release, 10)).toBeGreaterThanOrEqual(28);
    const limit = ['--entrypoint=sh', frugalImages().rabbitmq, '-c', 'ulimit -Sn'];
    expect(await engine.docker('run', '--rm', '--network=none', ...limit)).toBe('1024');
  });

  it('is deployed there whole, and nothing on the engine of this machine', async () => {
    const { code, output } = await deployment.deploy();
    expect(code, output).toBe(0);
    expect(output).not.toContain('may not start again');
    expect(await runningOn(engine)).toEqual(expect.arrayContaining([BROKER.name, 'front-2']));
    for (const kind of ['network', 'volume']) {
      const own = [kind, 'ls', '--quiet', '--filter=label=cdktf-brokers.network=local-docker'];
      expect(await engine.docker(...own)).not.toBe('');
      expect(await must('docker', ...own)).toBe('');
    }
  });

  it('handles 3,000 connections on one broker, which still watches its memory afterwards', async () => {
    expect(await clients(BROKER.address, CONNECTIONS)).toBe(`${CONNECTIONS} served\n`);
    expect(await engine.docker('exec', BROKER.name, '/opt/brokers/bin/rabbitmq-node', 'ready')).toBe('');
  });

  it('is healthy again after a restart of the engine, without a deploy', async () => {
    await expectBackAfterRestart(engine, deployment);
    const { address } = await deployment.outputs<{ address: string }>();
    expect(await clients(address, 1)).toBe('1 served\n');
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
