/** Measures a synth of the stack `prod`. */
import { cpSync, mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { alternate, wholeProcess } from './alternation';
import { synthPrograms } from './machine';
import { ROOT } from './names';
import { Part, ratio } from './report';
import { median } from './statistics';

const ROUNDS = 15;
const DIST = join(__dirname, '..');
const PROD = join(DIST, 'bench/prod-app.js');
const ALL = join(DIST, 'stacks/main.js');

/** Measures `prod`. */
export async function measureProd(): Promise<Part> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'brokers-bench-'));
  const [project = '', bare = ''] = ['project', 'bare'].map((name) => join(directory.path, name));
  mkdirSync(bare);
  cpSync(join(ROOT, 'environments'), join(project, 'environments'), { recursive: true });
  const [ours = [], all = [], without = []] = await alternate(ROUNDS, [
    () => wholeProcess(PROD, project),
    () => wholeProcess(ALL, project),
    () => wholeProcess(ALL, bare),
  ]);
  return {
    title: 'Prod',
    method: [
      'Measures the whole process of an app that has only the stack of `environments/prod.yaml` (`bench/prod-app.ts`).',
      'For comparison, `node dist/stacks/main.js`, which always synthesises every stack, runs with and without that file.',
    ],
    programs: synthPrograms(),
    measurements: [
      { what: 'prod stack', unit: 'ms', values: ours },
      { what: 'all stacks', unit: 'ms', values: all },
      { what: 'all stacks but prod', unit: 'ms', values: without },
    ],
    figures: [
      { what: 'synth: prod stack, seconds', value: median(ours) / 1000, bound: { atMost: 1 } },
      ratio('synth: all stacks / all but prod', all, without),
    ],
    remarks: [],
  };
}
