import { App } from 'cdktf';
import { ValkeyReplication } from '../../../lib';
import { MonitoredPlace, monitoredStack } from './monitored-stack';

export function declare(app: App, settings: MonitoredPlace): void {
  const { stack, platform, watch } = monitoredStack(app, settings);
  watch([
    new ValkeyReplication(stack, 'valkey', { platform, name: `${settings.prefix}-valkey`, memoryMiB: 128 }),
  ]);
}
