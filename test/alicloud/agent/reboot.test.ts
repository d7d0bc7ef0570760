import { Machine } from '../../../lib/alicloud/agent/instance/machine';
import * as instances from '../../../lib/alicloud/agent/instance/own-instances';
import * as maintenance from '../../../lib/alicloud/agent/maintenance';
import { rebootHost } from '../../../lib/alicloud/agent/reboot';
import * as status from '../../../lib/alicloud/agent/status';
import { HostStatus } from '../../../lib/rollout/agent/health/host-status';
import { IO } from '../../../lib/rollout/agent/process/console';
import { Lock } from '../../../lib/rollout/lock/lock';
import { AGENT_GROUP } from '../../docker/fake-engine';
import { stubMachineStop } from '../../rollout/rules/stub-machine-stop';

const { hosts } = AGENT_GROUP;

/** What was stopped or rebooted, in order. */
let changes: string[];

beforeEach(() => {
  changes = [];
  const found = hosts.map(({ name }) => [name, { id: `i-${name}` } as never] as const);
  vi.spyOn(instances, 'findOwnInstances').mockResolvedValue(new Map(found));
  vi.spyOn(Lock.prototype, 'hold').mockImplementation((_, work) => work(false));
  vi.spyOn(IO, 'print').mockReturnValue();
  vi.spyOn(Machine.prototype, 'exec').mockImplementation(function (this: Machine, command) {
    if (command.startsWith('# pool-reboot')) changes.push(`stop ${this.instanceId}`);
    return Promise.resolve({ code: 0, stdout: '', stderr: '' });
  });
  vi.spyOn(maintenance, 'startReboot').mockImplementation((_, { id }) => {
    changes.push(`reboot ${id}`);
    return Promise.resolve();
  });
});

afterEach(() => {
  vi.restoreAllMocks();
});

function rebootSecond(gone: readonly HostStatus[] = []): Promise<void> {
  const reached = hosts.filter(({ name }) => !gone.some(({ host }) => host === name));
  vi.spyOn(status, 'findGroupMachines').mockResolvedValue({
    reached: reached as never,
    gone,
    instanceIds: [],
  });
  return rebootHost({} as never, {} as never, AGENT_GROUP as never, hosts[1]?.address);
}

it('a reboot checks the host with its whole group, and stops its services first', async () => {
  const checked = stubMachineStop();
  await rebootSecond();
  expect([checked, changes]).toEqual([['app-2 of app-1,app-2'], ['stop i-app-2', 'reboot i-app-2']]);
});

it('a reboot leaves a host that must not stop', async () => {
  stubMachineStop('app-2');
  await expect(rebootSecond()).rejects.toThrow('app-2 must not stop');
  expect(changes).toEqual([]);
});

it('a reboot leaves a host while another is unreachable, which the safety checks would not see', async () => {
  stubMachineStop();
  const gone = [{ host: 'app-1', service: 'app', problem: 'timed out', differing: [] }];
  await expect(rebootSecond(gone)).rejects.toThrow('a host is unreachable');
  expect(changes).toEqual([]);
});
