import { repair } from '../agent/health/drift';
import { readOnlyUsers } from '../agent/only-users';
import { RollOutIo } from '../rules/control';
import { assertHealthy, startStopped } from '../rules/stopped';
import { targetsOf } from '../rules/targets';
import { ReachedGroup } from './reached-group';

/** How long to wait for services that ran all along, such as a proxy whose servers have just started. */
const HEALTHY_SECONDS = 15;

/**
 * Starts the services that have exited, and reverts drift. Restarts nothing that is running.
 * @throws RollOutError if differences remain, or any service is unhealthy in the end
 */
export async function repairGroup(group: ReachedGroup, io: RollOutIo): Promise<void> {
  const { declared, hosts, wholeControl: control } = group;
  if (readOnlyUsers() !== undefined)
    return repair(declared, { ...hosts, statuses: await group.statuses() }, io);
  const { started } = await startStopped({ group: control, io }, targetsOf(control), () => true);
  await repair(declared, { ...hosts, statuses: await group.statuses() }, io);
  const readyTimeoutSeconds = started.length > 0 ? control.readyTimeoutSeconds : HEALTHY_SECONDS;
  await assertHealthy({ group: { ...control, readyTimeoutSeconds }, io }, declared.stack);
}
