import { GoneMachines } from '../../lib/machine/agent/pool/gone-machines';
import { Pool } from '../../lib/machine/agent/pool/pool';
import { DeploymentRecord, PoolRequest } from '../../lib/machine/agent/pool/request';
import { writeRecord } from '../../lib/machine/agent/pool/tenancy';
import { INPUT_VARIABLE } from '../../lib/rollout/agent/input';

const MACHINE = { address: '10.0.0.13', login: 'ops@10.0.0.13' };
const SETTINGS = { name: 'prod', stack: 'prod' };

const createRecord = (serial: number) => ({ ...SETTINGS, groups: [], serial }) as unknown as DeploymentRecord;

function decide(state: string, serial: number, ...without: readonly string[]): Promise<GoneMachines> {
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify({ state, confirmed: { without } }));
  return GoneMachines.of({ settings: SETTINGS } as unknown as Pool, createRecord(serial));
}

async function readAdvisedEntry(): Promise<string> {
  return /"without":\["(.*)"\]/.exec((await decide('one', 4)).advise('destroy', [MACHINE]))?.[1] ?? '';
}

afterEach(() => {
  vi.unstubAllEnvs();
});

it('the variable needs the entry of the error too', async () => {
  vi.stubEnv('BROKERS_WITHOUT', MACHINE.address);
  expect((await decide('one', 4)).has(MACHINE)).toBe(false);
  vi.stubEnv('BROKERS_WITHOUT', `10.0.0.12@other, ${await readAdvisedEntry()}`);
  expect((await decide('one', 4)).has(MACHINE)).toBe(true);
  expect((await decide('one', 5)).has(MACHINE)).toBe(false);
});

it.each([
  ['one', 4, true],
  ['one', 5, false],
  ['another', 4, false],
])('the entry of an error holds in state %s at serial number %i: %s', async (state, serial, holds) => {
  expect((await decide(state, serial, await readAdvisedEntry())).has(MACHINE)).toBe(holds);
});

it.each([
  [MACHINE.address, 5],
  ['10.0.0.11', 4],
])('a deploy that reaches only %s writes the serial number %i', async (address, serial) => {
  await decide('one', 4, await readAdvisedEntry());
  const exec = vi.fn((_: string, __: { input: string }) =>
    Promise.resolve({ code: 0, stdout: '', stderr: '' }),
  );
  const pool = {
    settings: SETTINGS,
    survey: () => Promise.resolve({ reached: [{ address, machine: { exec } }] }),
  };
  await writeRecord(pool as unknown as Pool, { groups: [] } as unknown as PoolRequest, createRecord(4));
  expect(exec.mock.calls[0]?.[1].input).toBe(JSON.stringify(createRecord(serial)));
});
