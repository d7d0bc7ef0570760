/**
 * Measures changes to a cluster on simulated ECS instances: how long each change takes, and how long a
 * publisher has to wait during it.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../scripts/command';
import { engineImages } from '../scripts/engine-images';
import { load } from '../scripts/load';
import { MachineNetwork, Registry, startMachineCloud } from '../simulator/lib';
import { Environments } from '../test/e2e/support/environments';
import { prodSettings } from '../test/e2e/support/prod-settings';
import { assertNotInterrupted, BenchError, watchSignals } from './command';
import { deployPrograms } from './machine';
import { MACHINES, PREFIX, ROOT } from './names';
import { Measurement, Part } from './report';
import { median } from './statistics';

const ROUNDS = 2;
const ENVIRONMENT = 'prod';
/** The longest acceptable wait for a publisher. */
const LONGEST_WAIT_SECONDS = 5;
const RESTART = 'three brokers restart';
const LEAVING = [4, 5].map((number) => `prod-rabbitmq-${number}`);

/** The changes, in order. The first gets a new heartbeat in each round. The last one returns the cluster to its original size. */
const CHANGES: readonly {
  readonly what: string;
  readonly hosts: number;
  readonly deleteDisks: readonly string[];
}[] = [
  { what: RESTART, hosts: 3, deleteDisks: [] },
  { what: 'three nodes become five', hosts: 5, deleteDisks: [] },
  { what: 'five nodes become three', hosts: 3, deleteDisks: LEAVING },
];

interface Change {
  readonly seconds: number;
  readonly longestWaitSeconds: number;
}

/** Measures the changes. @throws BenchError when one of them fails, or a confirmed message is lost */
export async function measureDayTwo(say: (line: string) => void): Promise<Part> {
  await load('command');
  // That module exits the process on a signal, but here the machines must be removed first.
  watchSignals();
  const images = engineImages();
  const network = await MachineNetwork.create(`${PREFIX}day-two`, MACHINES.cidr);
  const cloud = await startMachineCloud(network);
  const measured = new Map<string, Change[]>(CHANGES.map(({ what }) => [what, []]));
  let environments: Environments | undefined;
  try {
    const registry = await Registry.start(network, { address: MACHINES.registry, images: [images.rabbitmq] });
    const settingsWith = (keys: object): object =>
      prodSettings(registry, images, MACHINES.cidr, { frontEnd: 'slb', ...keys });
    environments = new Environments(cloud.provider.environment, { [ENVIRONMENT]: settingsWith({}) });
    const { code, output } = await environments.deploy(ENVIRONMENT);
    if (code !== 0) throw new BenchError(`the environment could not be deployed:\n${output}`);
    for (let round = 1; round <= ROUNDS; round++) {
      for (const { what, hosts, deleteDisks } of CHANGES) {
        assertNotInterrupted();
        environments.write(ENVIRONMENT, {
          ...settingsWith({ hosts, heartbeatSeconds: 30 + round }),
          deleteDisks,
        });
        const change = await underLoad(environments);
        measured.get(what)?.push(change);
        const wait = change.longestWaitSeconds.toFixed(1);
        say(`  round ${round}: ${what} in ${change.seconds.toFixed(1)} s, longest wait ${wait} s`);
      }
    }
  } finally {
    environments?.remove();
    await network.remove();
    cloud.stop();
  }
  const restarts = (measured.get(RESTART) ?? []).map(({ seconds }) => seconds);
  const waits = [...measured.values()].flat().map(({ longestWaitSeconds }) => longestWaitSeconds);
  return {
    title: 'Day two',
    method: [
      'Three brokers of `prod` run behind a load balancer on simulated machines, with their images already available. The deploys run in sequence, while one client publishes to a quorum queue, one message at a time, and another consumes.',
      'The wait is the longest time from publishing a message to its confirmation, including retries.',
    ],
    programs: await deployPrograms(),
    measurements: [...measured].flatMap(([what, changes]): Measurement[] => [
      { what, unit: 's', values: changes.map(({ seconds }) => seconds) },
      {
        what: "the publisher's longest wait",
        unit: 's',
        values: changes.map(({ longestWaitSeconds }) => longestWaitSeconds),
        detail: true,
      },
    ]),
    figures: [
      { what: 'day two: seconds a broker that restarts', value: median(restarts) / 3 },
      {
        what: 'day two: longest wait of all, seconds',
        value: Math.max(...waits),
        bound: { atMost: LONGEST_WAIT_SECONDS },
      },
    ],
    remarks: ['No confirmed message was lost: the bench fails otherwise.'],
  };
}

/** Deploys the current settings while clients publish and consume. */
async function underLoad(environments: Environments): Promise<Change> {
  const folder = mkdtempSync(join(tmpdir(), 'brokers-bench-'));
  const file = join(folder, 'publishing');
  writeFileSync(file, '');
  const input = JSON.stringify({ file, outputs: environments.outputs(ENVIRONMENT, 'rabbitmq') });
  const clients = run(process.execPath, [join(ROOT, 'dist/scripts/demo-traffic.js')], { input });
  const started = performance.now();
  const deployed = await environments.apply(ENVIRONMENT);
  const seconds = (performance.now() - started) / 1000;
  rmSync(folder, { recursive: true });
  const { code, output } = await clients;
  if (deployed.code !== 0) throw new BenchError(`a change could not be deployed:\n${deployed.output}`);
  const [, wait] = /longest wait for a confirmation was ([\d.]+) s/.exec(output) ?? [];
  if (code !== 0 || wait === undefined) throw new BenchError(`clients were not served:\n${output}`);
  return { seconds, longestWaitSeconds: Number(wait) };
}
