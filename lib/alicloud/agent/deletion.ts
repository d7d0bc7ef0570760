import { AgentError } from '../../rollout/agent/engine';
import { IEcsApi } from './ecs-api';
import { FoundInstance, listInstances } from './instance-search';
import { PlacedMachine } from './request';

/**
 * Checks that Terraform can delete the machine of `host`, before its services are stopped.
 * @param forceDelete the machine's `force_delete`. States of earlier releases do not record it.
 * @throws AgentError if the cloud or the provider would not delete the machine
 */
export function assertDeletable(host: string, found: FoundInstance, forceDelete: boolean | undefined): void {
  if (found.isProtected) {
    throw new AgentError(
      `${host} is protected against deletion: deploy with deletionProtection: false, then replace or remove its ` +
        'machine',
    );
  }
  if (!found.isSubscription || forceDelete !== false) return;
  throw new AgentError(
    `${host} is a subscription, which Terraform does not delete: deploy with instance_charge_type 'PostPaid' ` +
      'in overrides.alicloud_instance, then replace or remove its machine',
  );
}

/**
 * Looks machines up, and checks those that exist.
 * @param machines each with its host
 * @throws AgentError as `assertDeletable`
 */
export async function assertAllDeletable(
  api: IEcsApi,
  machines: readonly (readonly [string, Pick<PlacedMachine, 'instanceId' | 'forceDelete'>])[],
): Promise<void> {
  for (const [host, { instanceId, forceDelete }] of machines) {
    const [found] = await listInstances(api, { InstanceIds: JSON.stringify([instanceId]) });
    if (found !== undefined) assertDeletable(host, found, forceDelete);
  }
}
