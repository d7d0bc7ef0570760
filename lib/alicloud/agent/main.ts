/**
 * Runs on the machine that applies the stack, started by Terraform's `local-exec`. It needs Node.js and credentials of Alibaba Cloud, as
 * the provider finds them. The build makes one file of it and all that it imports, since only this folder is copied beside the
 * synthesised stack.
 */
import { AgentError } from '../../rollout/agent/engine';
import { variable } from '../../rollout/agent/environment';
import { fail } from '../../rollout/agent/failure';
import { groupControlOf } from '../../rollout/agent/group-control';
import { RollOutError } from '../../rollout/rules/control';
import { rollOut } from '../../rollout/rules/roll-out';
import { labelled, sideBySide } from '../../rollout/rules/targets';
import { CloudAssistant } from './cloud-assistant';
import { provenCredentials } from './credentials';
import { EcsApi } from './ecs-api';
import { awaitFirstBoot } from './first-boot';
import { Instance } from './instance';
import { leave } from './leave';
import { Machine } from './machine';
import { IO, placedHost } from './placed-host';
import { groupOf, identityOf, MachineAgentRequest, machinesOf, servicesBefore, takeRequest } from './request';
import { release, ReleasedMachine } from './release';
import { removeUndeclaredRules } from './rule-removal';
import { machineStatuses } from './status';
import { noteDeployed, noteDissolved } from './run-notes';
import { taggedUntilDone } from './unfinished';

async function main(action: string | undefined): Promise<void> {
  const { region, ...group } = groupOf(process.env);
  if (action === 'dissolve') {
    noteDissolved(group.name);
    return;
  }
  const credential = await provenCredentials(process.env, region, identityOf(process.env));
  const api = new EcsApi(region, credential, process.env);
  const assistant = new CloudAssistant(api);
  switch (action) {
    case 'roll-out':
      await rollOutMachines(api, assistant, takeRequest(process.env));
      return;
    case 'status': {
      const request = takeRequest(process.env);
      const tags = JSON.parse(variable(process.env, 'BROKERS_TAGS')) as Record<string, string>;
      console.log(JSON.stringify(await machineStatuses(api, assistant, request, tags)));
      return;
    }
    case 'remove-rules': {
      // As on a first deploy.
      if (variable(process.env, 'BROKERS_UNDECLARED') === '0') return;
      const declared = JSON.parse(variable(process.env, 'BROKERS_RULES')) as string[];
      const removed = await removeUndeclaredRules(
        api,
        variable(process.env, 'BROKERS_SECURITY_GROUP'),
        declared,
      );
      for (const line of removed) IO.print(`${group.name}: ${line}`);
      return;
    }
    case 'release': {
      const released = JSON.parse(variable(process.env, 'BROKERS_RELEASED')) as ReleasedMachine;
      await release(api, assistant, group, released);
      return;
    }
    case 'leave': {
      await leave(assistant, group, machinesOf(process.env), servicesBefore(process.env));
      return;
    }
    default:
      throw new AgentError(
        `unknown action ${action ?? '(none)'}: roll-out, remove-rules, status, leave, release or dissolve`,
      );
  }
}

async function rollOutMachines(
  api: EcsApi,
  assistant: CloudAssistant,
  request: MachineAgentRequest,
): Promise<void> {
  const { group, machines, scripts } = request;
  noteDeployed(group.name);
  const hosts = group.hosts.map((host) => {
    const machine = new Machine(assistant, host.name, machines[host.name]?.instanceId ?? '');
    return { ...host, machine };
  });
  const instances = Object.values(machines).map(({ instanceId }) => instanceId);
  await taggedUntilDone(api, instances, async (resumed) => {
    const controls = await sideBySide(hosts, async ({ machine, ...host }) => {
      const placed = placedHost(api, request, host, machine);
      try {
        if (await labelled(host.name, () => new Instance(api, machine.instanceId).start()))
          IO.print(`${host.name}: its machine is started`);
        await awaitFirstBoot(machine, scripts['first-boot'] ?? '', IO);
        return placed;
      } catch (error) {
        if (!(error instanceof RollOutError)) throw error;
        return { ...placed, unreachable: error.message };
      }
    });
    await rollOut({ ...groupControlOf(group, controls), resumed }, IO);
  });
}

main(process.argv[2]).catch((error: unknown) => {
  const rolling = process.argv[2] === 'roll-out' && process.env['BROKERS_GROUP'] !== undefined;
  fail(error, rolling ? groupOf(process.env).stack : undefined);
});
