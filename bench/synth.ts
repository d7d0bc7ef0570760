/** Measures the cost of a synth as the topology grows. */
import { mkdtempDisposableSync, mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { alternate } from './alternation';
import { must } from './command';
import { synthPrograms } from './machine';
import { Part } from './report';
import { growthExponent, median } from './statistics';

const GROWTH_RUNS = 7;
const NODES = [0, 3, 30, 300];
const GROWTH = join(__dirname, 'growth.js');

/** Measures the synth. Needs no Docker engine. */
export async function measureSynth(): Promise<Part> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'brokers-bench-'));
  const growth = await alternate(
    GROWTH_RUNS,
    NODES.map((nodes) => () => growthRun(nodes, directory.path)),
  );
  const costs = growth.map(median);
  const [fixed = 0] = costs;
  const beyond = costs.map((cost) => cost - fixed);
  const perNode = NODES.slice(1).map(
    (nodes, index) => `${((beyond[index + 1] ?? 0) / nodes).toFixed(1)} ms at ${nodes}`,
  );
  return {
    title: 'Synth',
    method: [
      'Measures the time from the first construct to the end of `synth()`, for clusters of three nodes each. Each run is a new process, and the sizes alternate. The exponent is log(cost of 300 / cost of 30) / log(300 / 30), where cost is the median time minus the time for 0 nodes.',
    ],
    programs: synthPrograms(),
    measurements: NODES.map((nodes, index) => ({
      what: `${nodes} nodes`,
      unit: 'ms',
      values: growth[index] ?? [],
    })),
    figures: [
      {
        what: 'synth: growth exponent from 30 to 300 nodes (1 is linear)',
        value: growthExponent({ size: 30, cost: beyond[2] ?? 0 }, { size: 300, cost: beyond[3] ?? 0 }),
        bound: { atMost: 1.15 },
      },
    ],
    remarks: [`A node costs ${perNode.join(', ')} nodes, beyond the fixed cost.`],
  };
}

async function growthRun(nodes: number, directory: string): Promise<number> {
  const cwd = join(directory, 'growth');
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd);
  return Number(await must(process.execPath, [GROWTH, String(nodes / 3)], { cwd }));
}
