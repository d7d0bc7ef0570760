/** Measures the time from powering on simulated ECS instances until the cluster is healthy. */
import { InstanceMachines, Machine, MachineNetwork, Registry, startAlicloudProvider } from '../simulator/lib';
import { Environments } from '../test/e2e/support/environments';
import { BROKERS, prodSettings, PROXIES } from '../test/e2e/support/prod-settings';
import { load } from '../scripts/load';
import { assertNotInterrupted, BenchError, watchSignals } from './command';
import { deployPrograms } from './machine';
import { MACHINES, PREFIX } from './names';
import { Measurement, Part, ratio } from './report';
import { engineImages } from '../scripts/engine-images';

const ROUNDS = 3;
const HOSTS = [...BROKERS, ...PROXIES];

/** For each stage, the seconds from power-on until the slowest machine finished it. */
type Stages = ReadonlyMap<string, number>;

/** Measures the boot. @throws BenchError when the stack cannot be applied */
export async function measureBoot(say: (line: string) => void): Promise<Part> {
  await load('command');
  // That module exits the process on a signal, but here the machines must be removed first.
  watchSignals();
  const images = engineImages();
  const healthy: number[] = [];
  const stages: Stages[] = [];
  const empty: number[] = [];
  const provider = await startAlicloudProvider();
  const network = await MachineNetwork.create(`${PREFIX}machines`, MACHINES.cidr);
  try {
    const registry = await Registry.start(network, {
      address: MACHINES.registry,
      images: [images.rabbitmq, images.proxy],
    });
    const environments = new Environments(provider.environment, {
      // No roll-out: this benchmark boots the machines itself, once per round.
      prod: { ...prodSettings(registry, images, MACHINES.cidr), rollOut: false },
    });
    try {
      const { code, output } = await environments.deploy('prod');
      if (code !== 0) throw new BenchError(`the stack could not be applied:\n${output}`);
    } finally {
      environments.remove();
    }
    const instances = new InstanceMachines(network, provider);
    for (let round = 1; round <= ROUNDS; round++) {
      assertNotInterrupted();
      healthy.push(await bootOnce(instances));
      stages.push(await lastStages(instances));
      await instances.remove();
      assertNotInterrupted();
      empty.push(await bootEmpty(network, instances));
      say(
        `  round ${round}: ${healthy.at(-1)?.toFixed(1)} s, with empty user data ${empty.at(-1)?.toFixed(1)} s`,
      );
    }
  } finally {
    await network.remove();
    provider.stop();
  }
  return {
    title: 'Boot',
    method: [
      'Measures the time from powering on three brokers and two proxies at once until every node is healthy. The machines have the user data of `prod`, Docker preinstalled and blank data disks. The baseline is the same machines with empty user data, until cloud-init has finished.',
      'The machines are containers with systemd, cloud-init and a Docker engine of their own, as in `test/e2e/ecs/rabbitmq.test.ts`; they pull the images from a registry on their network. The two variants alternate, and the stages are those of the slowest machine.',
    ],
    programs: await deployPrograms(),
    measurements: [
      { what: 'boot to healthy', unit: 's', values: healthy },
      ...stageMeasurements(stages),
      { what: 'empty user data', unit: 's', values: empty },
    ],
    figures: [ratio('boot: to healthy / empty user data', healthy, empty)],
    remarks: ['All five machines share the cores of one computer.'],
  };
}

async function bootOnce(instances: InstanceMachines): Promise<number> {
  const started = performance.now();
  await Promise.all(HOSTS.map((name) => instances.start(name, { image: 'docker' })));
  await instances.ready();
  return (performance.now() - started) / 1000;
}

/** Boots the same machines with empty user data. Returns the time in seconds. */
async function bootEmpty(network: MachineNetwork, instances: InstanceMachines): Promise<number> {
  const started = performance.now();
  const machines = await Promise.all(
    HOSTS.map((name) =>
      Machine.start(network, {
        name,
        address: instances.instance(name).address,
        userData: '#cloud-config\n{}\n',
        image: 'docker',
        ramDisk: true,
      }),
    ),
  );
  await Promise.all(machines.map((machine) => machine.waitForCloudInit()));
  const seconds = (performance.now() - started) / 1000;
  for (const machine of machines) await machine.destroy();
  return seconds;
}

/** Returns when the slowest machine finished each stage of the first boot, in seconds since it started. */
async function lastStages(instances: InstanceMachines): Promise<Stages> {
  const latest = new Map<string, number>();
  for (const name of HOSTS) {
    const { stages } = await instances.machine(name).waitForCloudInit();
    const began = stages.find((stage) => /\/config-scripts[-_]user$/.test(stage.name))?.began ?? Number.NaN;
    const ends = [...(await instances.stages(name)).matchAll(/^brokers: (.+) after (\d+) ms$/gm)].map(
      ([, stage = '', milliseconds = '']) => [stage, began + Number(milliseconds) / 1000] as const,
    );
    for (const [stage, seconds] of [['cloud-init runs the bootstrap', began] as const, ...ends]) {
      latest.set(stage, Math.max(latest.get(stage) ?? 0, seconds));
    }
  }
  return latest;
}

function stageMeasurements(rounds: readonly Stages[]): Measurement[] {
  return [...(rounds[0]?.keys() ?? [])].map((stage) => ({
    what: stage,
    unit: 's' as const,
    values: rounds.flatMap((round) => round.get(stage) ?? []),
    detail: true,
  }));
}
