import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { MonitoredPlace } from './monitored-stack';
import { targetOf } from './saved';
import { addOutputs } from './stack';

/** Settings that the test of monitoring and backups on `SshPlatform` varies. */
export interface WatchedServersSettings extends MonitoredPlace {
  readonly platform: Pick<brokers.SshPlatformProps, 'machines' | 'sshConfig'>;
  readonly floatingAddress: string;
  /** A folder, or the URL of an S3 service with the bucket `backups`. @default there is no `Backup` */
  readonly target?: string | undefined;
}

export function declare(app: App, settings: WatchedServersSettings): void {
  const { floatingAddress, target, isWatched = true } = settings;
  const stack = new TerraformStack(app, 'local');
  const platform = new brokers.SshPlatform(stack, 'servers', settings.platform);
  const common = { platform, readyTimeoutSeconds: 240 };
  const cache = new brokers.ValkeyReplication(stack, 'cache', { ...common, downAfterMilliseconds: 5000 });
  const front = new brokers.HaproxyPair(stack, 'front', {
    ...common,
    floatingAddress,
    listeners: cache.listeners(),
  });
  const onLast = { ...common, addresses: platform.addresses.slice(-1) };
  const orders = new brokers.RabbitMqCluster(stack, 'orders', { ...onLast, hosts: 1 });
  addOutputs(stack, { password: cache.addUser('app').password.value });
  if (target !== undefined)
    new brokers.Backup(stack, 'backup', { of: [cache, orders], to: targetOf(stack, target), every: '1d' });
  if (!isWatched) return;
  const monitoring = new brokers.Monitoring(stack, 'monitoring', onLast);
  monitoring.watch(cache, front, orders);
  addOutputs(stack, {
    dashboard_url: monitoring.dashboardUrl,
    monitoring_password: monitoring.administratorPassword.value,
  });
}
