import { OssBucket } from '@cdktf/provider-alicloud/lib/oss-bucket';
import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { BillingStack } from './billing-stack';
import { QuickMonitoring } from './contract';
import { addOutputs, Place } from './stack';

/** Settings of the app `shared-machines`. */
export interface SharedMachinesSettings extends Place {
  /** URL of the service that stands in for OSS. */
  readonly endpoint: string;
  readonly instanceType: string;
}

/** The outputs of the stack `local`, besides those of the monitoring. */
export interface SharedMachinesOutputs {
  readonly addresses: readonly string[];
  readonly password: string;
}

/** Declares the shared machines of docs/alicloud.md with backups, monitoring and an application's stack. */
export function declare(app: App, { subnet, endpoint, instanceType }: SharedMachinesSettings): void {
  const stack = new TerraformStack(app, 'local');
  new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
  const platform = new alicloud.SharedEcsPlatform(stack, 'shared', {
    network: new alicloud.Network(stack, 'network', { cidr: subnet, zones }),
    machineImage: alicloud.MachineImage.of('debian_13_1_x64_20G_alibase_20260815.vhd', 'debian-13'),
    imageSource: 'debian',
    docker: alicloud.DockerInstallation.fromDistribution(),
    deletionProtection: false,
    machines: { count: 3, instanceType, dataDisk: { sizeGiB: 200 } },
  });
  const jobs = new brokers.RabbitMqCluster(stack, 'jobs', {
    platform,
    hosts: 3,
    memoryMiB: 4096,
    // A share of the memory that fits on a simulated disk.
    diskFreeLimit: { relative: 0.1 },
    readyTimeoutSeconds: 600,
  });
  // The machines share the CPU, so a primary may stall without having failed.
  const cache = new brokers.ValkeyReplication(stack, 'cache', { platform, downAfterMilliseconds: 10_000 });
  const password = brokers.Secret.generate(stack, 'app-password');
  jobs.addQueue('orders');
  jobs.addUser('app', { password, permissions: [{ configure: '.*', write: '.*', read: '.*' }] });
  cache.addUser('app', { password });
  const bucket = new OssBucket(stack, 'bucket', { bucket: 'backups' });
  new brokers.Backup(stack, 'backup', { of: [jobs, cache], to: brokers.Backup.oss(bucket, { endpoint }) });
  const monitoring = new QuickMonitoring(stack, 'monitoring', { platform });
  monitoring.watch(jobs, cache);
  addOutputs(stack, {
    addresses: jobs.nodes.map(({ address }) => address),
    password: password.value,
    dashboard_url: monitoring.dashboardUrl,
    monitoring_password: monitoring.administratorPassword.value,
  });
  new BillingStack(app, 'billing', jobs);
}
