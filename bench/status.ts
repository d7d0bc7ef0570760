/** Measures `status`: its time on Docker, and its Cloud Assistant commands on ECS. */
import { load } from '../scripts/load';
import { rollOutDeployment } from '../test/e2e/support/roll-out-deployment';
import { timeRounds } from './alternation';
import { BenchError, watchSignals } from './command';
import { countCommands } from './ecs-commands';
import { deployPrograms } from './machine';
import { PREFIX, SUBNET } from './names';
import { Part } from './report';
import { median } from './statistics';

const ROUNDS = 7;
const MAX_SECONDS = 1.5;

/** @throws Error if the cluster is not healthy */
export async function measureStatus(): Promise<Part> {
  await load('command');
  // That module exits the process on a signal, but here the hosts must be removed first.
  watchSignals();
  const deployment = rollOutDeployment({
    prefix: `${PREFIX}status`,
    subnet: SUBNET,
    nodes: 5,
    proxies: false,
  });
  try {
    await deployment.mustApply();
    const first = await timeRounds(1, () => deployment.succeeds('status'));
    const rounds = await timeRounds(ROUNDS, () => deployment.succeeds('status'));
    return {
      title: 'Status',
      method: [
        'Measures the whole process of `cdktf-brokers status`, without `npx`, for five RabbitMQ brokers on Docker.',
        'The first call runs the compiled program, and the others reuse its output.',
      ],
      programs: await deployPrograms(),
      measurements: [
        { what: 'status of five hosts', unit: 's', values: rounds },
        { what: 'first status, with the synth', unit: 's', values: first },
      ],
      figures: [
        {
          what: 'status: seconds for five hosts',
          value: median(rounds),
          rounds,
          bound: { atMost: MAX_SECONDS },
        },
      ],
      remarks: [],
    };
  } finally {
    await deployment.remove();
  }
}

/** @throws BenchError if the environment is not healthy */
export async function measureStatusOnEcs(): Promise<Part> {
  await load('command');
  watchSignals();
  let seconds: readonly number[] = [];
  const commands = await countCommands(async (environments) => {
    seconds = await timeRounds(1, async () => {
      const { code, output } = await environments.status('prod');
      if (code !== 0) throw new BenchError(`the environment is not healthy:\n${output}`);
    });
  });
  return {
    title: 'Status on ECS',
    method: [
      'Counts the Cloud Assistant commands of one `status` of three RabbitMQ brokers and two proxies, on five simulated machines.',
    ],
    programs: await deployPrograms(),
    measurements: [{ what: 'status, with the synth', unit: 's', values: seconds }],
    figures: [
      {
        what: 'status: Cloud Assistant commands for each machine',
        value: Math.max(...commands),
        bound: { atMost: 1 },
      },
    ],
    remarks: [],
  };
}
