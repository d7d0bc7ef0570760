import { CloudAssistant, Execution } from '../../lib/alicloud/agent/cloud-assistant';
import { stopMachine } from '../../lib/alicloud/agent/leave';
import { Machine as AgentMachine } from '../../lib/alicloud/agent/machine';
import { MachineHost } from '../../lib/machine/agent/machine-host';
import { renderCloudInit } from '../../lib/machine/boot/cloud-init';
import { SYSCTL } from '../../lib/machine/boot/sysctl';
import { Machine, MachineNetwork } from '../../simulator/lib';
import { instanceApi } from '../alicloud/agent/fake-api';

const DATA = '/var/lib/brokers/data';
const UNIT = `[Service]\nWorkingDirectory=${DATA}\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n`;

let network: MachineNetwork;
let machine: Machine;

/** Runs the agent's commands on `machine`. */
class Assistant extends CloudAssistant {
  public override isOnline(): Promise<boolean> {
    return Promise.resolve(true);
  }

  public override async run(_instance: string, _name: string, script: string): Promise<Execution> {
    return { status: 'Success', output: await machine.must(`set +e\n${script}`), problem: '' };
  }
}

const reached = new AgentMachine(new Assistant(instanceApi()), 'kafka-4', 'i-4');

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-cloud-at-work', '172.31.60.0/24');
  const files = Object.entries({
    // The controller is listed, but no roll-out has installed its unit yet.
    '/opt/brokers/host/settings': "SERVICE='controller.service broker.service'\n",
    '/etc/systemd/system/broker.service': UNIT,
  }).map(([path, content]) => ({ path, permissions: '0644', content }));
  const userData = renderCloudInit('test', { hostname: 'kafka-4', files, commands: [] });
  machine = await Machine.start(network, { name: 'machine', address: '172.31.60.11', userData });
  await machine.waitForCloudInit(90);
});

beforeEach(async () => {
  await machine.must(
    `mkdir -p ${DATA} && { mountpoint -q ${DATA} || mount -t tmpfs -o size=1m tmpfs ${DATA}; } && ` +
      'systemctl daemon-reload && systemctl enable --now broker.service',
  );
});

afterAll(async () => {
  await network.remove();
  expect(await network.leftovers()).toEqual([]);
});

async function state(): Promise<string> {
  const words = await machine.must(
    `set +e; systemctl is-active broker; systemctl is-enabled broker; ! mountpoint -q ${DATA} || echo mounted`,
  );
  return words.trim().split('\n').join(' ');
}

it('a machine takes new kernel settings while its service runs', async () => {
  const run = (): Promise<string> => machine.must('systemctl show broker --property=InvocationID');
  await machine.must('echo 0 >/proc/sys/vm/overcommit_memory');
  const before = await run();
  const files = [{ to: '/etc/sysctl.d/90-brokers.conf', text: SYSCTL, mode: 0o644 }];
  const host = { name: 'broker-1', address: '', services: [], files, diskSerial: '' };
  const hardware = { differing: () => Promise.resolve([]), renew: () => Promise.resolve() };
  await new MachineHost(reached, hardware, host, '').compare();
  expect((await machine.must('cat /proc/sys/vm/overcommit_memory')).trim()).toBe('1');
  expect(await run()).toBe(before);
});

it.each([
  [false, 'inactive enabled'],
  [true, 'inactive disabled'],
])(
  'a released machine stops the units that it has, and unmounts its disk; for good: %s',
  async (forGood, after) => {
    await stopMachine(reached, { forGood });
    expect(await state()).toBe(after);
  },
);

it('a machine whose disk stays in use is not released', async () => {
  await machine.must(`systemd-run --quiet --property=Type=exec --working-directory=${DATA} sleep 600`);
  await expect(stopMachine(reached, { forGood: false })).rejects.toThrow(
    /cannot release kafka-4, because its services did not stop or its data disk is still in use: umount: .*busy/,
  );
  expect(await state()).toBe('inactive enabled mounted');
});
