import { removeUndeclaredHosts, moveObjections } from '../../../lib/machine/agent/pool/departures';
import { GoneMachines } from '../../../lib/machine/agent/pool/gone-machines';
import { withLockCheck } from '../../../lib/rollout/rules/safe-point';
import { FolderMachines, SUCCESS } from './folder-machines';
import { createRequest, DENIED, OFF } from './pool-request';

let machines: FolderMachines;

beforeEach(() => {
  machines = new FolderMachines(createRequest([1, 2, 3]));
  vi.spyOn(console, 'log').mockReturnValue();
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describe('a host that would start empty on another machine', () => {
  const MOVED = ['mq-3 has its data here, and would start empty on 10.0.0.4'];

  async function listObjections(...numbers: readonly number[]): Promise<readonly string[]> {
    const request = createRequest(numbers);
    return (await moveObjections(machines.connect(request), request, machines.record)).map(
      ({ text }) => text,
    );
  }

  /** Confirms that the third machine is gone. */
  async function confirmGone(): Promise<void> {
    const gone = await GoneMachines.of(machines.connect(createRequest([1, 2, 4])), machines.record);
    vi.stubEnv('BROKERS_WITHOUT', gone.entryOf({ address: '10.0.0.3', login: '10.0.0.3' }));
  }

  it('is rejected if machines are reordered, but not if one is added', async () => {
    expect(await listObjections(1, 2, 3, 4)).toEqual([]);
    expect(await listObjections(2, 1, 3)).toEqual([
      'mq-1 has its data here, and would start empty on 10.0.0.2',
      'mq-2 has its data here, and would start empty on 10.0.0.1',
    ]);
  });

  it('is rejected until its old machine is off', async () => {
    expect(await listObjections(1, 2, 4)).toEqual(MOVED);
    machines.problems.set('10.0.0.3', OFF);
    expect(await listObjections(1, 2, 4)).toEqual([]);
  });

  it('is rejected while other machines reach its port, even with BROKERS_WITHOUT', async () => {
    await confirmGone();
    machines.problems.set('10.0.0.3', OFF);
    machines.answer.mockReturnValueOnce({ ...SUCCESS, stdout: '5672\n' });
    expect(await listObjections(1, 2, 4)).toEqual(MOVED);
    expect(machines.answer).toHaveBeenCalledWith(expect.stringMatching(/10\.0\.0\.3\W+5672/));
  });

  it.each([
    ['5672\n', MOVED],
    ['', []],
  ])('is judged by its open ports %j if the old login leads to the new machine', async (stdout, expected) => {
    machines.aliases.set('10.0.0.3', '10.0.0.4');
    machines.answer.mockReturnValue({ ...SUCCESS, stdout });
    expect(await listObjections(1, 2, 4)).toEqual(expected);
  });

  it('is rejected if the other machines fail to check its ports', async () => {
    machines.problems.set('10.0.0.3', OFF);
    machines.answer.mockReturnValue({ ...SUCCESS, code: 124 });
    await expect(listObjections(1, 2, 4)).rejects.toThrow('cannot check whether 10.0.0.3 is still running');
  });

  it('is allowed if its old machine has no data, whatever listens there', async () => {
    machines.aliases.set('10.0.0.3', '10.0.0.9');
    machines.answer.mockReturnValue({ ...SUCCESS, stdout: '5672\n' });
    expect(await listObjections(1, 2, 4)).toEqual([]);
  });

  it('needs BROKERS_WITHOUT if its old machine rejects the login', async () => {
    machines.problems.set('10.0.0.3', DENIED);
    expect(await listObjections(1, 2, 4)).toEqual(['mq-3 may still run here, but the login fails']);
    await confirmGone();
    expect(await listObjections(1, 2, 4)).toEqual([]);
  });
});

describe('a machine that is removed from the code', () => {
  const request = { ...createRequest([1, 2]), deletesData: true };
  const listLeaves = (): readonly string[] =>
    machines.answer.mock.calls.flatMap(
      ([command]) => /leave-cluster.*/.exec(command.replaceAll("'", '')) ?? [],
    );

  it('leaves its cluster, and keeps its data whatever the removal policy', async () => {
    await removeUndeclaredHosts(machines.connect(request), request, machines.record);
    expect(listLeaves()).toEqual(['leave-cluster mq-3']);
    expect([machines.count('program'), machines.count('messages')]).toEqual([2, 3]);
  });

  it('stays if its host cannot leave', async () => {
    machines.answer.mockImplementation((command) =>
      command.includes('leave-cluster') ? { code: 3, stdout: '', stderr: 'it has messages' } : SUCCESS,
    );
    await expect(removeUndeclaredHosts(machines.connect(request), request, machines.record)).rejects.toThrow(
      'mq-3 cannot leave mq: it has messages',
    );
    expect(machines.count('program')).toBe(3);
  });

  it('stays if the lock is lost, even if its product has no leave command', async () => {
    const plain = { ...request, groups: request.groups.map(({ leaveCommand: _, ...group }) => group) };
    const work = (): Promise<void> => removeUndeclaredHosts(machines.connect(plain), plain, machines.record);
    await expect(withLockCheck(() => Promise.reject(new Error('no lock')), work)).rejects.toThrow('no lock');
    expect(machines.count('program')).toBe(3);
  });

  it('is not cleared through a login that now leads to a remaining machine', async () => {
    machines.aliases.set('10.0.0.3', '10.0.0.1');
    await removeUndeclaredHosts(machines.connect(request), request, machines.record);
    expect(machines.count('program')).toBe(3);
  });
});

it('a service that is removed from a remaining host leaves its cluster', async () => {
  machines = new FolderMachines(createRequest([1], ['broker-a', 'broker-b']));
  const request = createRequest([1], ['broker-a']);
  await removeUndeclaredHosts(machines.connect(request), request, machines.record);
  expect(machines.answer).toHaveBeenCalledWith(expect.stringMatching(/leave-cluster\W+mq-1\/broker-b\W*$/));
});
