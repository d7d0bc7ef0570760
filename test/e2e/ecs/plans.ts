import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, vi } from 'vitest';
import { CommandResult } from '../../../scripts/command';
import { MachineCloud } from '../../../simulator/lib';
import { agentLines } from '../support/agent-lines';

/** A deployed stack that has three RabbitMQ hosts with the queue `orders`. */
export interface PlannedStack {
  readonly cloud: MachineCloud;
  readonly project: { changeComputer(): void };
  readonly stateFile: string;
  /** The name of the RabbitMQ cluster. */
  readonly cluster: string;
  /** The number of hosts in all groups. */
  readonly hostCount: number;
  /** Names the machine and the container of a RabbitMQ host. */
  locate(number: number): { readonly machine: string; readonly container: string };
  change(settings: { readonly queues: readonly string[]; readonly hosts: number }): void;
  diff(): Promise<CommandResult>;
  plan(): Promise<CommandResult>;
  apply(): Promise<CommandResult>;
  /** Deploys with the confirmation that the RabbitMQ cluster starts empty. */
  startEmpty(): Promise<CommandResult>;
}

interface State {
  readonly resources: readonly {
    readonly type: string;
    readonly instances: readonly { readonly attributes: Readonly<Record<string, unknown>> }[];
  }[];
}

/** Matches the warnings of a plan that asks the hosts. */
export const HOST_WARNING = /When the plan was made|The plan could not check|will fail:/;
const NUMBERS = [1, 2, 3];

/** Tests of plans on ECS. Each passes alone after the first deploy. The last one erases the cluster's data. */
export function describePlans(stack: () => PlannedStack): void {
  const machineOf = (number: number): string => stack().locate(number).machine;
  const hostOf = (number: number): string => `${stack().cluster}-${number}`;
  /** Runs a script, in which `$name` is RabbitMQ's container and unit. */
  const runOn = (number: number, script: string): Promise<string> =>
    stack()
      .cloud.instances.machine(machineOf(number))
      .execOrThrow(`name=${stack().locate(number).container}; ${script}`);
  const listStarts = (numbers = NUMBERS): Promise<string[]> =>
    Promise.all(numbers.map((each) => runOn(each, 'docker inspect -f {{.State.StartedAt}} $(docker ps -q)')));
  const succeed = async (command: 'diff' | 'plan' | 'apply' | 'startEmpty'): Promise<string> => {
    const { code, output } = await stack()[command]();
    expect(code, output).toBe(0);
    return output;
  };
  const expectEmptyPlan = async (): Promise<void> => {
    const output = await succeed('plan');
    expect(output).toContain('No changes.');
    expect(output).not.toContain('Warning:');
  };

  describe('a plan that asks the hosts', () => {
    it('sends one command to each host, and leaves no secret in the cloud or in its data sources', async () => {
      const { executions } = stack().cloud.provider;
      const before = executions.length;
      await expectEmptyPlan();
      expect(executions.length - before).toBe(stack().hostCount);
      const { resources } = JSON.parse(readFileSync(stack().stateFile, 'utf8')) as State;
      const seen = JSON.stringify([
        resources.filter(({ type }) => type === 'external'),
        executions.slice(before).map(({ name, content, output }) => [name, unpack(content), unpack(output)]),
      ]);
      for (const text of ['"query"', 'print_service', 'state running']) expect(seen).toContain(text);
      const secrets = await runOn(1, 'find /etc/brokers -path "*/secrets/*" -type f -exec awk 1 {} +');
      expect(secrets).toMatch(/^\w{64}$/m);
      expect(secrets.split('\n').filter((secret) => seen.includes(secret))).toEqual([]);
    });

    it('names a deleted queue and a stopped service on any computer, and the deploy fixes both', async () => {
      const before = await listStarts([2, 3]);
      await runOn(1, 'docker exec $name rabbitmqctl delete_queue orders && systemctl stop $name.service');
      stack().project.changeComputer();
      const output = await succeed('diff');
      expect(output).toContain('queue orders in vhost / is missing');
      expect(output).toContain(`${hostOf(1)}: service rabbitmq is stopped`);
      await succeed('apply');
      await expectEmptyPlan();
      expect(await listStarts([2, 3])).toEqual(before);
    });

    it('only warns with read-only credentials', async () => {
      const { faults } = stack().cloud.provider;
      const before = faults.list;
      faults.add({ kind: 'denied', action: 'ecs:RunCommand' });
      const output = await succeed('plan').finally(() => {
        faults.clear();
        for (const fault of before) faults.add(fault);
      });
      expect(output).toContain('No changes.');
      expect(output).toContain(
        `${NUMBERS.map(hostOf).join(', ')}: the credentials do not allow ecs:RunCommand`,
      );
    });

    it('only warns if Cloud Assistant is offline or never ends a command', async () => {
      const { instances } = stack().cloud;
      const offline = instances.instance(machineOf(1)).id;
      vi.spyOn(instances, 'isOnline').mockImplementation((id) => id !== offline);
      vi.spyOn(instances, 'run').mockReturnValue(new Promise(() => undefined));
      const output = await succeed('plan').finally(() => vi.restoreAllMocks());
      expect(output).toContain('No changes.');
      expect(output).toContain(`${hostOf(1)}: the Cloud Assistant agent does not respond`);
      expect(output).toContain(`${hostOf(2)}, ${hostOf(3)}: no answer within 25 s`);
    });

    it('names an edited unit, and then the roll-out that has failed to revert it', async () => {
      const { instances } = stack().cloud;
      await runOn(2, 'echo "# edited" >>/etc/systemd/system/$name.service');
      const run = instances.run.bind(instances);
      vi.spyOn(instances, 'run').mockImplementation((id, script, seconds) =>
        run(id, script.includes('sha256sum -c') ? 'exit 1' : script, seconds),
      );
      const failed = await stack()
        .apply()
        .finally(() => vi.restoreAllMocks());
      expect(failed.code, failed.output).toBe(1);
      const output = await succeed('apply');
      expect(output).toMatch(new RegExp(`${hostOf(2)}: \\S+rabbitmq.service differs from the code`));
      expect(output).toContain('the last roll-out has not finished');
      await expectEmptyPlan();
    });

    it('names a stopped machine, which the deploy starts', async () => {
      const { instances, provider } = stack().cloud;
      const { id } = instances.instance(machineOf(3));
      await instances.stop(id);
      provider.change('alicloud_instance', id, { status: 'Stopped' });
      expect(await succeed('plan')).toContain(`${hostOf(3)}: the machine is stopped`);
      await succeed('apply');
      await expectEmptyPlan();
    });

    it('names a deleted machine, which the deploy creates', async () => {
      await stack().cloud.instances.lose(machineOf(3), 'kept');
      expect(await succeed('plan')).toContain(`${hostOf(3)}: the machine is missing`);
      await succeed('apply');
      await expectEmptyPlan();
    });

    it('does not warn of a host or a queue that the code adds', async () => {
      stack().change({ queues: ['orders'], hosts: 5 });
      expect(await succeed('plan')).not.toMatch(HOST_WARNING);
      stack().change({ queues: ['orders', 'invoices'], hosts: 3 });
      expect(await succeed('apply')).not.toMatch(HOST_WARNING);
      await expectEmptyPlan();
    });

    it('names the loss of all data, whose deploy needs a confirmation', async () => {
      const volume = `$(grep -oP '(?<=--volume )/var/lib/brokers/data[^ :]*' /etc/systemd/system/$name.service)`;
      const erase = `folder=${volume}; systemctl stop $name.service; find "\${folder:?}" -mindepth 1 -delete`;
      await Promise.all(NUMBERS.map((number) => runOn(number, erase)));
      expect(await succeed('plan')).toContain(`${stack().cluster}: all data of this cluster is gone`);
      const rejected = await stack().apply();
      expect(agentLines(rejected.output).join('\n')).toContain(`BROKERS_START_EMPTY=${stack().cluster}`);
      expect(rejected.code).toBe(1);
      await succeed('startEmpty');
      await expectEmptyPlan();
    });
  });
}

/** Expands what is compressed and in Base64, as anyone could who reads the cloud's log. */
function unpack(text: string): string {
  return text.replace(/H4sI[\w+/=]+/g, (packed) => String(gunzipSync(Buffer.from(packed, 'base64'))));
}
