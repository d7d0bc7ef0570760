import { App, TerraformStack, Testing } from 'cdktf';
import { DockerPlatform, ValkeyReplication, ZooKeeperEnsemble } from '../../lib';
import { memoryShortage } from '../../lib/docker/agent/engine-memory';
import { preflight } from '../../lib/docker/agent/preflight';
import { Preflight } from '../../lib/docker/agent/input';
import { FakeEngine } from './fake-engine';

const REQUEST: Preflight = {
  ...{ labels: { 'cdktf-brokers.stack': 'local' }, network: 'net', subnet: '10.1.0.0/24' },
  ...{ images: [{ name: 'a:1', kind: 'a', needs: {} }], pulls: true, hosts: [] },
  memory: { 'mq-1': 1536, 'mq-2': 1536, 'front-1': 0 },
};

/** @param answers the standard output of a command, by its first word */
function engineWith(answers: Readonly<Record<string, string>>): FakeEngine {
  const all: Partial<Record<string, string>> = { info: `${1975 * 2 ** 20}\n`, ...answers };
  return new FakeEngine((line) => ({ stdout: all[line.split(' ', 1).join()] ?? '' }));
}

describe("the engine's memory", () => {
  it('may be used to the last MiB', () => {
    expect(memoryShortage({ a: 1000, b: 975 }, 1975)).toBeUndefined();
  });

  it.each([
    ['a new stack', {}],
    ['a new host', { ps: 'mq-1-broker mq-1 mq\n', volume: 'mq-1-broker-data\nmq-22-data\n' }],
  ])('is too small for %s, before any image is used', async (_, answers) => {
    const engine = engineWith(answers);
    await expect(preflight(engine, REQUEST)).rejects.toThrow(
      'the hosts need 3072 MiB of memory (mq-1 1536, mq-2 1536), and the Docker engine has 1975 MiB. Give it 4 GiB ' +
        '(Docker Desktop: Settings > Resources; Colima: colima stop && colima start --memory 4)',
    );
    expect(engine.asked.filter((line) => line.includes('a:1'))).toEqual([]);
  });

  it.each([
    ['run', { ps: 'mq-1-broker mq-1 mq\nmq-2-broker mq-2 mq\n' }],
    ['have only their volumes', { volume: 'mq-1-broker-data\nmq-2-broker-data\n' }],
  ])('causes only a warning for hosts that %s', async (_, answers) => {
    const log = vi.spyOn(console, 'log').mockReturnValue();
    onTestFinished(() => {
      log.mockRestore();
    });
    await preflight(engineWith(answers), REQUEST);
    expect(log).toHaveBeenCalledWith(expect.stringContaining('Warning: the hosts need 3072 MiB'));
  });

  it('is not checked if the engine does not report it', async () => {
    await expect(preflight(engineWith({ info: '<no value>' }), REQUEST)).resolves.toBeUndefined();
  });

  it('is compared with the hosts of all platforms of the stack on that engine', () => {
    const stack = new TerraformStack(Testing.stubVersion(new App()), 'local');
    const on = (id: number, engine: string): { platform: DockerPlatform } => ({
      platform: new DockerPlatform(stack, `docker-${id}`, { subnet: `10.1.${id}.0/24`, engine }),
    });
    new ZooKeeperEnsemble(stack, 'one', { ...on(1, 'unix:///a'), memoryMiB: 600 });
    new ZooKeeperEnsemble(stack, 'two', { ...on(2, 'unix:///a'), memoryMiB: 700 });
    new ValkeyReplication(stack, 'elsewhere', on(3, 'unix:///b'));
    expect(Testing.synth(stack, true).replaceAll('\\"', '')).toContain(
      'memory:{one-1:600,one-2:600,one-3:600,two-1:700,two-2:700,two-3:700}',
    );
  });
});
