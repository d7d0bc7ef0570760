import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Project } from '../../../lib/command/project/project';
import { moveCommand } from '../../../lib/command/state/move';
import { addressOf, StateResource } from '../../../lib/core/terraform/cli/state-file';
import * as terraform from '../../../lib/core/terraform/cli/terraform-process';
import { MOVES_FILE } from '../../../lib/core/terraform/names/moved-entries';

const DISK = 'alicloud_ecs_disk.data';

let folder: string;
/** The resources of each stack's state. */
let states: Record<string, readonly StateResource[]>;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokers-move-'));
  for (const name of ['base', 'brokers']) {
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, 'cdk.tf.json'), '{}');
  }
  writeFileSync(join(folder, 'brokers', MOVES_FILE), JSON.stringify([{ stack: 'base', address: DISK }]));
  const instances = [{ attributes: { id: 'd-1' } }];
  states = { base: [{ mode: 'managed', type: 'alicloud_ecs_disk', name: 'data', instances }], brokers: [] };
  const project = Reflect.construct(Project, [folder]) as Project;
  vi.spyOn(project, 'stack').mockImplementation((name = '') => ({ name, directory: join(folder, name) }));
  vi.spyOn(Project, 'synthesise').mockReturnValue(project);
  for (const stream of ['log', 'error'] as const) vi.spyOn(console, stream).mockReturnValue();
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Runs the command with a backend that fails after `writes` writes. */
async function move(writes = Infinity, flags = ['--yes']): Promise<void> {
  let written = 0;
  vi.spyOn(terraform, 'runTerraform').mockImplementation((directory, [, action], { input = '' }) => {
    const stack = basename(directory);
    if (action === 'push') {
      if (written++ >= writes) return Promise.reject(new Error('the backend is down'));
      states[stack] = (JSON.parse(input) as { resources: StateResource[] }).resources;
    }
    return Promise.resolve(JSON.stringify({ resources: states[stack] }));
  });
  await moveCommand()
    .exitOverride()
    .parseAsync(['base', 'brokers', ...flags], { from: 'user' });
}

function listOwners(): readonly string[] {
  return Object.entries(states).flatMap(([name, all]) => (all.map(addressOf).includes(DISK) ? name : []));
}

it.each([
  [0, ['base']],
  [1, ['base', 'brokers']],
])('a move that fails after %i writes leaves the disk in %j, and can be repeated', async (writes, owners) => {
  await expect(move(writes)).rejects.toThrow('the backend is down');
  expect(listOwners()).toEqual(owners);
  await move();
  expect(listOwners()).toEqual(['brokers']);
});

it('a move without a confirmation changes no state', async () => {
  vi.spyOn(process, 'stdin', 'get').mockReturnValue({ isTTY: false } as never);
  await expect(move(Infinity, [])).rejects.toThrow('Add --yes');
  expect(listOwners()).toEqual(['base']);
});
