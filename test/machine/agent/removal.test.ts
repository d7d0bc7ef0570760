import { removePool } from '../../../lib/machine/agent/pool/removal';
import { FolderMachines, STATE } from './folder-machines';
import { createRequest, OFF } from './pool-request';
import { confirmAsAdvised } from '../../confirm-as-advised';

const KEEPING = createRequest([1, 2]);
const DELETING = { ...KEEPING, deletesData: true };

afterEach(() => {
  vi.unstubAllEnvs();
});

it.each([
  ['keeps the data', KEEPING, STATE, [0, 2]],
  ['deletes the data on request', DELETING, STATE, [0, 0]],
  ["leaves another state's deployment alone", DELETING, 'another', [2, 2]],
])('a destroy %s', async (_, request, state, left) => {
  const machines = new FolderMachines(request);
  await removePool(machines.connect(request), request, state);
  expect([machines.count('program'), machines.count('messages')]).toEqual(left);
});

it('a destroy deletes nothing until BROKERS_WITHOUT names the unreachable machine', async () => {
  const machines = new FolderMachines(DELETING);
  machines.problems.set('10.0.0.2', OFF);
  await expect(removePool(machines.connect(DELETING), DELETING, STATE)).rejects.toThrow(
    'Nothing was removed',
  );
  expect(machines.count('messages')).toBe(2);
  await confirmAsAdvised(removePool(machines.connect(DELETING), DELETING, STATE));
  await removePool(machines.connect(DELETING), DELETING, STATE);
  expect(machines.count('messages')).toBe(1);
});
