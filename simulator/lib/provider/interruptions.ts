import { Interruption } from './journal';
import { ObjectValue } from './values';

/** The instance attributes that the provider cannot change without interrupting the instance. */
const INTERRUPTIONS: Readonly<Record<Interruption, readonly string[]>> = {
  reset: ['image_id'],
  stopped: [
    'user_data',
    'password',
    'host_name',
    'instance_type',
    'private_ip',
    'vswitch_id',
    'cpu_options',
    'enable_high_density_mode',
  ],
  rebooted: ['key_name'],
};

/**
 * Returns the most severe interruption that a change causes to a running instance, or `undefined` if none.
 */
export function interruptionOf(type: string, changed: readonly string[]): Interruption | undefined {
  if (type !== 'alicloud_instance') return undefined;
  const kinds: readonly Interruption[] = ['reset', 'stopped', 'rebooted'];
  return kinds.find((kind) => INTERRUPTIONS[kind].some((attribute) => changed.includes(attribute)));
}

/** Returns whether the instance only sees the change after the cloud has restarted it. */
export function isUnseen(type: string, changed: readonly string[], planned: ObjectValue): boolean {
  return type === 'alicloud_ecs_disk' && changed.includes('size') && planned['type'] !== 'online';
}
