/** Gives a machine a new system disk, where `replace` cannot delete it because it is a subscription. */
import { AgentError } from '../../../rollout/agent/agent-error';
import { RollOutIo } from '../../../rollout/rules/control';
import { withProgress } from '../../../rollout/rules/progress';
import { runUninterrupted } from '../../../rollout/rules/safe-point';
import { runWithErrorLabel } from '../../../rollout/rules/targets';
import { IEcsApi } from '../api/ecs-api';
import { Instance, NewSystemDisk } from './instance';
import { Machine } from './machine';

/** The action of the agent. Only the plan of `replace` has a step that runs it. */
export const RENEWAL_ACTION = 'renew-system-disk';
/** Has the `SystemDiskRenewal` of that step, as JSON. */
export const RENEWAL_VARIABLE = 'BROKERS_NEW_SYSTEM_DISK';
/** Tells all steps of that plan the name of the machine, which is released but not deleted. */
export const KEPT_MACHINE_VARIABLE = 'BROKERS_KEPT_MACHINE';

/** Contains secrets. */
export interface SystemDiskRenewal extends NewSystemDisk {
  /** Whether an earlier step has released the machine. A failed attempt may have used that step up. */
  readonly isReleased: boolean;
}

export function getsNewSystemDisk(machine: string): boolean {
  return process.env[KEPT_MACHINE_VARIABLE] === machine;
}

/** Reads the renewal, and deletes it from `variables`, so that no child process inherits a secret. */
export function takeRenewal(variables: NodeJS.ProcessEnv): SystemDiskRenewal {
  const json = variables[RENEWAL_VARIABLE];
  if (json === undefined)
    throw new AgentError(`${RENEWAL_VARIABLE} is not set. Run: npx cdktf-brokers replace HOST`);
  Reflect.deleteProperty(variables, RENEWAL_VARIABLE);
  // Terraform encodes an unset argument as null.
  return JSON.parse(json, (_, value: unknown) => value ?? undefined) as SystemDiskRenewal;
}

/**
 * Replaces the system disk of a released machine, and starts it. A cancel waits for that.
 * @throws RollOutError with the cloud's reason
 */
export async function renewSystemDisk(
  api: IEcsApi,
  machine: Machine,
  disk: NewSystemDisk,
  io: Pick<RollOutIo, 'print'>,
): Promise<void> {
  const { name, instanceId } = machine;
  // A system that hangs would not shut down.
  const cutsPower = !(await machine.answers(0));
  io.print(`${name}: replacing its system disk`);
  await runUninterrupted(() =>
    withProgress(io, `${name}: still replacing its system disk`, () =>
      runWithErrorLabel(name, () => new Instance(api, instanceId).renewSystemDisk(disk, cutsPower)),
    ),
  );
  io.print(`${name}: started with a new system disk`);
}
