/** Compares `status` with `cdktf synth`, for the cluster that `init` writes for each product. */
import { STARTERS } from '../lib/command/init/product-starters';
import { alternate, timeRounds } from './alternation';
import { sweep } from './engine';
import { Cluster } from './full/cluster';
import { synthPrograms } from './machine';
import { Figure, Measurement, Part, ratio } from './report';
import { median } from './statistics';

const ROUNDS = 3;

/** @throws BenchError when a deploy or a command fails */
export async function measureStatusOfProducts(say: (line: string) => void): Promise<Part> {
  const measurements: Measurement[] = [];
  const figures: Figure[] = [];
  for (const kind of Object.keys(STARTERS)) {
    const cluster = new Cluster({ kind, props: {}, lines: [], endpoint: "''" }, () => undefined);
    try {
      await sweep();
      await cluster.deploy();
      const time = (work: () => Promise<string>) => async () => median(await timeRounds(1, work));
      const [synth = [], first = [], status = []] = await alternate(ROUNDS, [
        time(() => cluster.synth()),
        time(() => cluster.runCommand('status')),
        time(() => cluster.runCommand('status')),
      ]);
      say(`  ${kind}: status ${median(status).toFixed(1)} s, synth ${median(synth).toFixed(1)} s`);
      measurements.push(
        { what: `${kind}: status`, unit: 's', values: status },
        { what: `${kind}: first status after a synth`, unit: 's', values: first },
        { what: `${kind}: cdktf synth`, unit: 's', values: synth },
      );
      figures.push(ratio(`${kind}: status / cdktf synth`, status, synth, { atMost: 1 }));
    } finally {
      await sweep();
      cluster.remove();
    }
  }
  return {
    title: 'Status of each product',
    method: [
      'For the cluster that `init` writes, `status` alternates with `cdktf synth` of a program that is already compiled.',
      'The first `status` after a synth runs that program again, and the second reuses its output.',
    ],
    programs: synthPrograms(),
    measurements,
    figures,
    remarks: [],
  };
}
