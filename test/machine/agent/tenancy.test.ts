import { previousRecord, tenancyObjections } from '../../../lib/machine/agent/pool/tenancy';
import { FolderMachines, STATE } from './folder-machines';
import { createRequest } from './pool-request';

const DEPLOYED = createRequest([1]);

it.each([
  [STATE, '/var/data', []],
  [STATE, '/var/data/.', []],
  [STATE, '/var/empty', ['the data is in /var/data, not in /var/empty']],
  ['another', '/var/data', ['prod was deployed here from another Terraform state']],
])('a deploy from %s with the dataDirectory %s meets %j', async (state, dataDirectory, expected) => {
  const pool = new FolderMachines(DEPLOYED).connect({
    ...DEPLOYED,
    pool: { ...DEPLOYED.pool, dataDirectory },
  });
  const { reached } = await pool.survey();
  const objections = await Promise.all(reached.map((each) => tenancyObjections(pool, each, state)));
  expect(objections.flat().map(({ text }) => text)).toEqual(expected);
});

it('only its own state finds a deployment, even after all machines are replaced in the code', async () => {
  const machines = new FolderMachines(DEPLOYED);
  const pool = machines.connect(createRequest([2]));
  expect(await previousRecord(pool, STATE, DEPLOYED.pool.machines)).toBe(machines.record);
  expect(await previousRecord(pool, 'another', DEPLOYED.pool.machines)).toBeUndefined();
});
