import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as successors from '../../../lib/alicloud/agent/account/successors';
import { CloudAssistant, Execution } from '../../../lib/alicloud/agent/api/cloud-assistant';
import { release } from '../../../lib/alicloud/agent/release';
import { ReleasedMachine } from '../../../lib/alicloud/agent/input';
import { MachineAgentGroup } from '../../../lib/alicloud/agent/request';
import { clearMarkers, markDissolved } from '../../../lib/alicloud/agent/run-markers';
import { Deadline } from '../../../lib/rollout/rules/deadline';
import { AGENT_GROUP } from '../../docker/fake-engine';
import { FakeApi } from './fake-api';

const KEY = generateKeyPairSync('rsa', { modulusLength: 2048 }).publicKey.export({
  type: 'spki',
  format: 'pem',
});
const STOP = '# systemctl stop';
const LEAVE = '# systemctl disable --now';

/** Machines that run one container each. `refuses` maps parts of commands that fail to their output. */
class Machines extends CloudAssistant {
  public readonly asked: string[] = [];
  public readonly off: string[] = [];
  public readonly silent: string[] = [];
  public refuses: Readonly<Record<string, string>> = {};

  public constructor() {
    super({ request: () => Promise.reject(new Error('the cloud is not asked')) });
  }

  public override isOnline(instance: string): Promise<boolean> {
    return Promise.resolve(![...this.off, ...this.silent].includes(instance));
  }

  public override isRunning(instance: string): Promise<boolean> {
    return Promise.resolve(!this.off.includes(instance));
  }

  public override run(instance: string, name: string, script: string): Promise<Execution> {
    if (name.includes('create an encryption key'))
      return Promise.resolve({ status: 'Success', output: KEY, problem: '' });
    const command = name.replace('cdktf-brokers: ', '').replace(/(# )?docker exec app /, '');
    if (!/^# machine-(unit-state|lock)$/.test(command)) this.asked.push(`${instance}: ${command}`);
    const reason = Object.entries(this.refuses).find(([start]) =>
      `${instance} ${command}`.startsWith(start),
    )?.[1];
    // The entry of a lock is JSON in Base64.
    const entry = command === '# machine-lock' ? /eyJ[\w-]+/.exec(script)?.[0] : undefined;
    const printed = [entry ?? 'ActiveState=active\nNRestarts=0\n', reason ?? ''];
    const packed = printed.map((text) => gzipSync(text).toString('base64'));
    const output = [reason === undefined ? 0 : 1, ...packed].join('\n');
    return Promise.resolve({ status: 'Success', output, problem: '' });
  }
}

const GROUP: MachineAgentGroup = {
  ...AGENT_GROUP,
  region: 'cn-hangzhou',
  firewall: 'sg-1',
  tags: [],
  imageChecks: { images: [] },
  scripts: { firstBoot: '', update: '' },
  leaveCommand: ['leave'],
  hosts: AGENT_GROUP.hosts.map((host) => ({
    ...host,
    ...{ instanceId: '', diskSerial: '', instance: { type: '' }, files: [], userData: '' },
    services: host.services.map((service) => ({
      ...service,
      image: { name: 'app:1', kind: 'app', needs: {} },
      operations: { ...service.operations, beforeStop: ['drain'] },
    })),
  })),
};

const released = (number: number): ReleasedMachine => ({
  host: `app-${number}`,
  instance: `i-${number}`,
  firewall: 'sg-1',
});

describe('a machine that Terraform is about to delete', () => {
  const before = process.env['TF_DATA_DIR'];
  let machines: Machines;
  let folder: string;
  let isProtected: boolean;
  let payment: string;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'terraform-'));
    process.env['TF_DATA_DIR'] = folder;
    machines = new Machines();
    isProtected = false;
    payment = 'PostPaid';
    vi.spyOn(successors, 'checkBeforeRelease').mockResolvedValue();
  });

  afterEach(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
    if (before === undefined) delete process.env['TF_DATA_DIR'];
    else process.env['TF_DATA_DIR'] = before;
  });

  function end(number: number, more: Partial<ReleasedMachine> = {}): Promise<void> {
    const api = new FakeApi((action, { SecurityGroupId }) => {
      if (action !== 'DescribeInstances' || SecurityGroupId !== 'sg-1') return undefined;
      const Instance = [1, 2, 3].map((each) => ({
        InstanceId: `i-${each}`,
        InstanceName: `app-${each}`,
        Status: 'Running',
        DeletionProtection: isProtected,
        InstanceChargeType: payment,
      }));
      return { Instances: { Instance } };
    });
    return release(api, machines, GROUP, { ...released(number), ...more });
  }

  /** The commands, without readiness checks and marker files for the next start. */
  const done = (): string[] => machines.asked.filter((command) => !/ready|--interactive/.test(command));

  it('is drained and stopped while the others are healthy, when it is replaced', async () => {
    await end(1);
    // A host whose only problem is a missing peer is healthy, and has to wait for the others.
    expect(machines.asked[0]).toBe('i-1: env IGNORE_ALARMS=1 ready --without app-2');
    expect(machines.asked).toContainEqual(expect.stringMatching(/^i-2: env IGNORE_ALARMS=1 ready/));
    expect(done()).toEqual(['i-1: may-stop', 'i-1: drain', `i-1: ${STOP}`]);
  });

  it('stays untouched when its successor cannot be created, unless its whole group is destroyed', async () => {
    vi.mocked(successors.checkBeforeRelease).mockRejectedValue(new Error('the instance type is sold out'));
    await expect(end(1)).rejects.toThrow('sold out');
    markDissolved(GROUP.name);
    await end(1);
    expect(machines.asked).toEqual([]);
  });

  it('stays when its broker must not stop, or the cloud would keep it', async () => {
    machines.refuses = { 'i-1 may-stop': 'queue orders would lose its majority' };
    await expect(end(1)).rejects.toThrow('app-1: must not stop: queue orders would lose its majority');
    isProtected = true;
    await expect(end(1)).rejects.toThrow(
      'app-1 is protected against deletion: deploy with deletionProtection: false, then replace or remove its machine',
    );
    expect(machines.asked.join()).not.toContain('systemctl stop');
  });

  it('stays while another host is unhealthy', async () => {
    vi.spyOn(Deadline.prototype, 'findSecondsLeft').mockResolvedValue(0);
    machines.refuses = { 'i-2 env IGNORE_ALARMS=1 ready': 'it is still starting' };
    await expect(end(1)).rejects.toThrow(/other hosts are not healthy.*app-2: it is still starting/s);
    expect(done().join()).not.toMatch(/drain|systemctl/);
  });

  it('stays when its broker cannot be drained', async () => {
    machines.refuses = { 'i-1 drain': 'a queue has no other leader' };
    await expect(end(1)).rejects.toThrow('app-1 keeps its machine');
    expect(done().join()).not.toContain('systemctl');
  });

  it('stays when its host cannot leave the group', async () => {
    machines.refuses = { 'i-1 env LEAVING=1 leave': 'it holds messages' };
    await expect(end(3)).rejects.toThrow('app-3 cannot leave app: it holds messages');
    expect(done().join()).not.toContain('systemctl');
  });

  it.each([1, 3])('stays when most machines do not store the lock: host %i', async (host) => {
    machines.refuses = { 'i-1 # machine-lock': 'timed out', 'i-2 # machine-lock': 'timed out' };
    await expect(end(host)).rejects.toThrow('The lock is stored on');
    expect(done().join()).not.toMatch(/drain|leave|systemctl/);
  });

  it('leaves the group first when its host is no longer declared', async () => {
    await end(3);
    const [left = '', stopped = ''] = done().filter((command) => /leave|systemctl/.test(command));
    expect(left).toBe('i-1: env LEAVING=1 leave app-3');
    expect(stopped).toBe(`i-3: ${LEAVE}`);
  });

  it('leaves once, and again after a deploy that may have added it back', async () => {
    const leaves = (): number => done().filter((command) => command.includes('leave')).length;
    await end(3);
    await end(3);
    expect(leaves()).toBe(1);
    clearMarkers('app');
    await end(3);
    expect(leaves()).toBe(2);
  });

  it('does not leave when it is a subscription that Terraform would keep', async () => {
    payment = 'PrePaid';
    await expect(end(3, { forceDelete: false })).rejects.toThrow('app-3 is a subscription');
    expect(machines.asked).toEqual([]);
  });

  it.each([
    ['Terraform ends it', 3, { forceDelete: true }, LEAVE],
    ['its state is of an earlier release', 3, {}, LEAVE],
    ['it may get only another disk', 1, { forceDelete: false }, STOP],
  ])('is stopped as a subscription when %s', async (_, host, state, command) => {
    payment = 'PrePaid';
    await end(host, state);
    expect(done()).toContain(`i-${host}: ${command}`);
  });

  it.each([1, 3])('stays when a service does not stop, or the disk is in use: host %i', async (host) => {
    machines.refuses = { [`i-${host} # systemctl`]: 'umount: target is busy' };
    await expect(end(host)).rejects.toThrow(
      `cannot release app-${host}, because its services did not stop or its data disk is still in use: umount: target is busy`,
    );
  });

  it.each(['silent', 'off'] as const)(
    'stays while it runs without answering, and another is %s',
    async (state) => {
      machines.silent.push('i-1');
      await end(1);
      machines[state].push('i-2');
      await expect(end(1)).rejects.toThrow(/app-1 was not replaced.* no answer from app-2/);
      machines.off.push('i-1');
      await end(1);
      expect(machines.asked).toEqual([]);
    },
  );

  it('gets no command when it is off, or its whole group is destroyed', async () => {
    machines.off.push('i-1');
    await end(1);
    markDissolved('app');
    await end(2);
    expect(machines.asked).toEqual([]);
    clearMarkers('app');
    await end(2);
    expect(machines.asked).not.toEqual([]);
  });
});
