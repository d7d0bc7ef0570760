import * as mounts from '../../../lib/machine/agent/mounts';
import { Pool } from '../../../lib/machine/agent/pool/pool';
import { rebootMachines, updateMachines } from '../../../lib/machine/agent/pool/reboot';
import { stubMachineStop } from '../../rollout/rules/stub-machine-stop';
import { createTestFolder } from '../../written-stack';
import { FolderMachines } from './folder-machines';
import { createRequest, OFF } from './pool-request';

const REQUEST = { ...createRequest([1, 2, 3]), updates: { label: 'January', script: 'update' } };
const CHECKS = [1, 2, 3].map((number) => `mq-${number} of mq-1,mq-2,mq-3`);

let machines: FolderMachines;

beforeEach(() => {
  machines = new FolderMachines(REQUEST);
  vi.stubEnv('HOME', createTestFolder());
  vi.spyOn(mounts, 'assertMountsReturn').mockResolvedValue();
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** Lists the hosts whose units a reboot has stopped. */
function listStopped(): readonly string[] {
  return machines.answer.mock.calls.flatMap(([command]) =>
    command.startsWith('# pool-reboot') ? (command.match(/\w+-\d(?=\.server\.service)/g) ?? []) : [],
  );
}

describe.each([
  ['a reboot', (pool: Pool) => rebootMachines(pool, undefined)],
  ['a system update', (pool: Pool) => updateMachines(pool, REQUEST)],
])('%s of all machines', (_, run) => {
  it('checks each host with its whole group', async () => {
    const checked = stubMachineStop();
    await run(machines.connect(REQUEST));
    expect([checked, listStopped()]).toEqual([CHECKS, ['mq-1', 'mq-2', 'mq-3']]);
  });

  it('ends at the first host that must not stop', async () => {
    const checked = stubMachineStop('mq-2');
    await expect(run(machines.connect(REQUEST))).rejects.toThrow('mq-2 must not stop');
    expect([checked, listStopped()]).toEqual([CHECKS.slice(0, 2), ['mq-1']]);
  });

  it('stops nothing while a machine is unreachable', async () => {
    stubMachineStop();
    machines.problems.set('10.0.0.3', OFF);
    await expect(run(machines.connect(REQUEST))).rejects.toThrow('while one of them is unreachable');
    expect(listStopped()).toEqual([]);
  });

  it('stops nothing if a data folder would be missing after the boot', async () => {
    stubMachineStop();
    vi.mocked(mounts.assertMountsReturn).mockImplementation(({ name }, folders) =>
      name === '10.0.0.3' ? Promise.reject(new Error(`${folders.join()} is a tmpfs`)) : Promise.resolve(),
    );
    await expect(run(machines.connect(REQUEST))).rejects.toThrow(/^\/var\/data.* is a tmpfs/);
    expect(listStopped()).toEqual([]);
  });
});

it('a reboot of one machine stops no other', async () => {
  stubMachineStop();
  await rebootMachines(machines.connect(REQUEST), '10.0.0.2');
  expect(listStopped()).toEqual(['mq-2']);
});

it('a reboot also checks the hosts of another deployment on the machine', async () => {
  const checked = stubMachineStop('db-1');
  const pool = machines.connect(REQUEST);
  const record: unknown = JSON.parse(JSON.stringify(machines.record).replaceAll('mq', 'db'));
  for (const each of (await pool.survey()).reached)
    Object.assign(each, { others: [{ name: 'test', record }] });
  await expect(rebootMachines(pool, '10.0.0.1')).rejects.toThrow('db-1 must not stop');
  expect([checked, listStopped()]).toEqual([[`${CHECKS[0]}, db-1 of db-1,db-2,db-3`], []]);
});
