/** Measures a `cdktf diff` that finds no change, against that of a stack with one Docker resource. */
import { alternate } from './alternation';
import { BenchError } from './command';
import { Deployment } from './deployment';
import { sweep } from './engine';
import { deployPrograms } from './machine';
import { Part, ratio } from './report';

const ROUNDS = 3;
const MAX_RATIO = 1.5;

/** @throws BenchError if a deploy fails, or a diff has changes */
export async function measureDiff(say: (line: string) => void): Promise<Part> {
  const deployments = Object.entries({
    'empty diff': new Deployment('local-app'),
    'one Docker network': new Deployment('one-resource-app', { resource: 'network' }),
    'one Docker volume': new Deployment('one-resource-app', { resource: 'volume' }),
  });
  try {
    await sweep();
    for (const [, deployment] of deployments) await deployment.deploy();
    const times = await alternate(
      ROUNDS,
      deployments.map(([what, deployment]) => async () => {
        const seconds = await timeEmptyDiff(deployment);
        say(`  ${what}: ${seconds.toFixed(1)} s`);
        return seconds;
      }),
    );
    const [ours = [], network = [], volume = []] = times;
    return {
      title: 'Diff',
      method: [
        'Measures the whole `cdktf diff` of three RabbitMQ brokers and two proxies on Docker, with a plan that asks the hosts.',
        'It alternates with those of two stacks that have one resource each, and no construct of this package. All are deployed, and unchanged.',
      ],
      programs: await deployPrograms(),
      measurements: deployments.map(([what], index) => ({ what, unit: 's', values: times[index] ?? [] })),
      figures: [
        ratio('diff: against one Docker network', ours, network, { atMost: MAX_RATIO }),
        ratio('diff: against one Docker volume', ours, volume),
      ],
      remarks: ['The Docker provider waits 2 s whenever it reads a network, and every cluster has one.'],
    };
  } finally {
    await sweep();
    for (const [, deployment] of deployments) deployment.remove();
  }
}

async function timeEmptyDiff(deployment: Deployment): Promise<number> {
  const lines = await deployment.diff();
  const output = lines.map(({ line }) => line).join('\n');
  if (!output.includes('No changes.')) throw new BenchError(`the diff has changes:\n${output}`);
  return lines.at(-1)?.seconds ?? Number.NaN;
}
