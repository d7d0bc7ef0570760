import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as brokers from '../../../lib';
import { AlibabaCloudProvider } from '../../../lib/alicloud';
import { MachineAgentGroup } from '../../../lib/alicloud/agent/request';
import { GroupRequest } from '../../../lib/machine/agent/pool/request';
import { INPUT_VARIABLE } from '../../../lib/rollout/agent/input';
import { readRequest } from '../../../lib/rollout/agent/request';
import { PLATFORMS } from '../../core/platforms';
import { synthWithRequests } from '../../rollout/requests';

export type Group = MachineAgentGroup | GroupRequest;

/** Returns the requests of all products, each with TLS, monitoring and backups. */
export function declareGroups(platformName: 'ECS' | 'shared ECS', hasProxies = false): readonly Group[] {
  const stack = new TerraformStack(new App(), 'production');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  // A virtual IP belongs to one zone.
  const machines = hasProxies ? { instanceType: 'ecs.g8i.4xlarge', zoneSpread: 1 } : undefined;
  const platform = PLATFORMS[platformName](stack, 0, machines);
  const secretOf = (name: string): brokers.Secret => brokers.Secret.fromVariable(stack, name);
  const tls = { certificate: secretOf('certificate'), key: secretOf('key'), authority: secretOf('ca').value };
  const props = { platform, tls: { ...tls, betweenNodes: tls } };
  const orders = new brokers.RabbitMqCluster(stack, 'orders', props);
  const proxies = hasProxies
    ? [new brokers.HaproxyPair(stack, 'front', { platform, listeners: orders.listeners() })]
    : [];
  const clusters = [
    orders,
    new brokers.RocketMqCluster(stack, 'trades', { platform, tls }),
    new brokers.KafkaCluster(stack, 'events', props),
    new brokers.ZooKeeperEnsemble(stack, 'locks', props),
    new brokers.ValkeyReplication(stack, 'cache', props),
  ];
  new brokers.Monitoring(stack, 'monitoring', { platform }).watch(...clusters, ...proxies);
  new brokers.Backup(stack, 'backup', { of: clusters, to: brokers.Backup.oss('acme-backups') });
  const folder = mkdtempSync(join(tmpdir(), 'inspection-'));
  synthWithRequests(stack, folder);
  const requests = readdirSync(join(folder, 'requests'))
    .filter((name) => !name.startsWith('scripts-'))
    .map((name) =>
      readRequest({ [INPUT_VARIABLE]: JSON.stringify({ request: join(folder, 'requests', name) }) }, false),
    );
  rmSync(folder, { recursive: true });
  return requests.filter((request) => 'hosts' in request) as Group[];
}
