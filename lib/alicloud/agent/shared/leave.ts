/** Stops hosts and machines before Terraform removes any of their resources. */
import { removeUndeclaredHosts } from '../../../machine/agent/pool/departures';
import { Pool } from '../../../machine/agent/pool/pool';
import { residentsOf } from '../../../machine/agent/pool/reboot';
import {
  DeploymentRecord,
  DeclaredPoolGroup,
  PoolMachine,
  PoolRequest,
  servicesAt,
} from '../../../machine/agent/pool/request';
import { previousRecord, writeRecord } from '../../../machine/agent/pool/tenancy';
import { AgentError } from '../../../rollout/agent/agent-error';
import { RollOutError } from '../../../rollout/rules/control';
import { drainMachine, restartIfCancelled } from '../../../rollout/rules/machine-stop';
import { assertDeletable } from '../deletion';
import { getsNewSystemDisk } from '../instance/system-disk-renewal';
import { stopMachine } from '../leave';
import { assertOthersAnswer, OTHERS_SECONDS } from '../release';
import { ReleasedMachine } from '../input';
import { Instances } from './instances';

/**
 * Removes hosts and services that are no longer declared from their groups and from the deployment record.
 * Does not contact new machines.
 * @param before the machines of the last deploy, and the id of the state
 * @throws AgentError if a removal would lose data, or a machine cannot be deleted
 */
export async function leavePool(
  { settings, io }: Pool,
  instances: Instances,
  request: PoolRequest,
  before: { readonly machines: readonly PoolMachine[]; readonly state: string },
): Promise<void> {
  const stays = ({ login }: PoolMachine): boolean => settings.machines.some((each) => each.login === login);
  for (const { login } of before.machines.filter((each) => !stays(each))) {
    const found = instances.found.get(login);
    if (found !== undefined) assertDeletable(login, found, false);
  }
  const pool = new Pool({ ...settings, machines: before.machines.filter(stays) }, instances, io);
  const previous = await previousRecord(pool, before.state, before.machines);
  if (previous === undefined) return;
  assertNoMove(request, previous);
  const groups = remainderOf(previous, request);
  if (previous.machines.every(stays) && JSON.stringify(groups) === JSON.stringify(previous.groups)) return;
  await removeUndeclaredHosts(pool, request, previous);
  // After a failed deploy, a machine may not have the folder for the record.
  const { reached } = await pool.survey();
  const machines = pool.settings.machines.filter(
    ({ login }) => !reached.some((each) => each.login === login && each.own === undefined),
  );
  await writeRecord(new Pool({ ...settings, machines }, instances, io), { ...request, groups }, previous);
}

/** @throws AgentError for a host that would start on another machine than the one with its data */
export function assertNoMove({ groups }: PoolRequest, previous: DeploymentRecord | undefined): void {
  const declared = groups.flatMap(({ hosts }) => hosts);
  for (const { name, address, hasData } of previous?.groups.flatMap(({ hosts }) => hosts) ?? []) {
    const next = declared.find((host) => host.name === name)?.address ?? address;
    if (hasData && next !== address)
      throw new AgentError(
        `${name} has its data on ${address}, and would start empty on ${next}: revert that change of addresses`,
      );
  }
}

/** Keeps those groups, hosts and services of a record that are still declared in their place. */
function remainderOf(previous: DeploymentRecord, { groups }: PoolRequest): readonly DeclaredPoolGroup[] {
  return previous.groups.flatMap((group) => {
    const hosts = group.hosts.flatMap((host) => {
      const declared = servicesAt(groups, host.address).map(({ container }) => container);
      const services = host.services.filter(({ container }) => declared.includes(container));
      return services.length === 0 ? [] : [{ ...host, services }];
    });
    return hosts.length === 0 ? [] : [{ ...group, hosts }];
  });
}

/**
 * Stops the hosts of a machine once all their groups pass the safety checks, and unmounts its disk. Stops
 * nothing on an unreachable machine.
 * @throws AgentError with the reason why the machine must stay
 */
export async function releaseMachine(
  pool: Pool,
  instances: Instances,
  { host: name, instance }: ReleasedMachine,
): Promise<void> {
  const machine = instances.machine(name, instance);
  const found = instances.found.get(name);
  if (found === undefined) return;
  const declared = pool.settings.machines.filter(({ login }) => login === name);
  if (!(await machine.answers(0))) {
    if (declared.length === 0 || !(await machine.runs())) return;
    const others = pool.settings.machines.map(({ login }) => login).filter((login) => login !== name);
    return assertOthersAnswer(name, others, async (login) => {
      const id = instances.found.get(login)?.id;
      return id !== undefined && instances.machine(login, id).answers(0);
    });
  }
  // For a declared machine, only a disk may be being replaced, which a subscription allows.
  if (!getsNewSystemDisk(name)) assertDeletable(name, found, declared.length > 0);
  // The hosts of an undeclared machine have left.
  const [target] = (await pool.survey(declared)).reached;
  const stop = (): Promise<void> =>
    stopMachine(machine, { forGood: false }, [`${pool.settings.name}.*.service`]);
  if (target?.own?.record === undefined) return stop();
  const { reached, unreachable } = await pool.survey(target.own.record.machines);
  const advice = `${name} was not replaced: deploy until all hosts are healthy, then replace one machine per deploy`;
  const absent = [...unreachable, ...reached.filter(({ own }) => own?.record === undefined)];
  if (absent.length > 0)
    throw new AgentError(`no healthy host on ${absent.map(({ login }) => login).join(', ')}\n${advice}`);
  const residents = residentsOf(target, reached).map(({ host, group }) => ({
    host,
    group: { ...group, readyTimeoutSeconds: OTHERS_SECONDS },
  }));
  await drainMachine(residents, pool.io, async (drained) => {
    for (const { host, group } of residents) await group.plannedStops?.leaveStopped([host], 'restart');
    pool.io.print(`${name}: stopping its hosts, because the machine is being replaced`);
    await stop().finally(() => restartIfCancelled(drained));
  }).catch((error: unknown) => {
    throw error instanceof RollOutError ? new AgentError(`${error.message}\n${advice}`) : error;
  });
}
