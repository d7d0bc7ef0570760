import { gzipSync } from 'node:zlib';
import { indexByName, listInstances } from '../../../lib/alicloud/agent/instance/instance-search';
import { Machine } from '../../../lib/alicloud/agent/instance/machine';
import { Instances } from '../../../lib/alicloud/agent/shared/instances';
import { leavePool, releaseMachine } from '../../../lib/alicloud/agent/shared/leave';
import { Preparation } from '../../../lib/alicloud/agent/shared/preparation';
import { Pool } from '../../../lib/machine/agent/pool/pool';
import { PoolRequest } from '../../../lib/machine/agent/pool/request';
import { runStep } from '../../../lib/machine/agent/pool/steps';
import { AgentError } from '../../../lib/rollout/agent/agent-error';
import { IO } from '../../../lib/rollout/agent/process/console';
import { FakeApi, TYPE } from './fake-api';

const machines = [1, 2].map((number) => ({ address: `10.0.0.${number}`, login: `own-${number}` }));
const settings = { name: 'own', stack: 'prod', machines, dataDirectory: '/data', key: 'key' };
const before = { machines, state: 'state' };
const record = { ...settings, groups: requestOf().groups, serial: 1 };

function requestOf(address = '10.0.0.1', memoryMiB = 1024): PoolRequest {
  const hosts = [{ name: 'app-1', address, memoryMiB, hasData: true, services: [], files: [] }];
  const groups = [{ name: 'app', stack: 'prod', commandService: 'app', readyTimeoutSeconds: 1, hosts }];
  return { name: 'pool', pool: settings, access: {}, deletesData: false, groups };
}

/** Has two machines that return their record, and fail for any other command. */
async function cloudWith(second: object = {}, count = 2): Promise<readonly [Pool, Instances]> {
  const Instance = machines.map(({ login }, index) => ({
    InstanceName: login,
    Status: 'Running',
    InstanceType: TYPE,
    ...(index === 1 && second),
  }));
  const api = new FakeApi(() => ({ Instances: { Instance } }));
  const stdout = `tenant own state ${gzipSync(JSON.stringify(record)).toString('base64')}`;
  vi.spyOn(Machine.prototype, 'answers').mockResolvedValue(true);
  vi.spyOn(Machine.prototype, 'exec').mockImplementation((command, options) =>
    options?.isWhole === true
      ? Promise.resolve({ code: 0, stdout, stderr: '' })
      : Promise.reject(new Error(command)),
  );
  const instances = new Instances(api, 'cn-hangzhou', indexByName(await listInstances(api, {})));
  return [new Pool({ ...settings, machines: machines.slice(0, count) }, instances, IO), instances];
}

afterEach(() => vi.restoreAllMocks());

describe('a step of shared machines', () => {
  it.each(['Stopped', 'Starting', 'Running'])(
    'runs while a machine is %s and takes no command',
    async (Status) => {
      const [, instances] = await cloudWith({ Status });
      const events: string[] = [];
      vi.spyOn(Machine.prototype, 'exec').mockImplementation(function (this: Machine, command) {
        if (this.name === 'own-2') return Promise.reject(new AgentError('ClientNotRunning'));
        events.push(...(/\w*finished/.exec(command) ?? []));
        return Promise.resolve({ code: 0, stdout: 'tenant own state', stderr: '' });
      });
      await runStep(new Pool(settings, instances, IO), () => {
        events.push('work');
        return Promise.resolve();
      });
      expect(events).toEqual(['unfinished', 'work', 'finished']);
    },
  );
});

describe('the agent of shared machines touches nothing', () => {
  it('when a host would move away from its data', async () => {
    await expect(leavePool(...(await cloudWith()), requestOf('10.0.0.2'), before)).rejects.toThrow(
      'app-1 has its data on 10.0.0.1',
    );
  });

  it('when the cloud would not delete a removed machine', async () => {
    const cloud = await cloudWith({ DeletionProtection: true }, 1);
    await expect(leavePool(...cloud, requestOf(), before)).rejects.toThrow('own-2 is protected');
  });

  it('when a machine is replaced while another is off', async () => {
    const cloud = await cloudWith({ Status: 'Stopped' });
    await expect(
      releaseMachine(...cloud, { host: 'own-1', instance: 'i-1', firewall: 'sg-1' }),
    ).rejects.toThrow('no healthy host on own-2');
  });

  it('when hosts need a type that their machine does not have yet', async () => {
    const preparation = new Preparation(...(await cloudWith()), requestOf('10.0.0.1', 9000));
    await expect(preparation.prepare(record, 'state')).rejects.toThrow(
      'deploy the larger instanceType first',
    );
  });
});
