import { App, TerraformStack, Testing } from 'cdktf';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as brokers from '../../lib';
import { ServiceSpec } from '../../lib/core/model/hosts/service';
import { topologyOf } from '../../lib/diagram';
import { diagramOf } from '../../lib/diagram/diagram';
import { renderDot } from '../../lib/diagram/dot';
import { layOut } from '../../lib/diagram/layout';
import { listPersistentFolders, PoolRequest } from '../../lib/machine/agent/pool/request';
import { synthWithRequests } from '../rollout/requests';

const machines = ['ops@10.0.0.11', 'ops@10.0.0.12', 'ops@10.0.0.13'];
const floatingAddress = '10.0.0.100';

function site(openPorts = true) {
  const stack = new TerraformStack(new App(), 'local');
  const platform = new brokers.SshPlatform(stack, 'servers', { machines, openPorts });
  const place = vi.spyOn(platform, 'place');
  const servicesOf = (host: string): readonly ServiceSpec[] =>
    place.mock.calls.flatMap(([spec]) => spec().hosts).find(({ name }) => name === host)?.services ?? [];
  const fileOf = (host: string, name: string): string | undefined =>
    servicesOf(host)
      .flatMap(({ files }) => files)
      .find(({ path }) => path.endsWith(`/${name}`))?.text;
  return { stack, platform, servicesOf, fileOf };
}

function everything(kafka: Partial<brokers.KafkaClusterProps> = {}, made = site()) {
  const { stack, platform } = made;
  const clusters = [
    new brokers.RabbitMqCluster(stack, 'orders', { platform }),
    new brokers.RocketMqCluster(stack, 'trades', { platform }),
    new brokers.KafkaCluster(stack, 'events', { platform, ...kafka }),
    new brokers.ZooKeeperEnsemble(stack, 'locks', { platform }),
    new brokers.ValkeyReplication(stack, 'cache', { platform }),
  ];
  const listeners = clusters.flatMap((cluster) => cluster.listeners());
  const front = new brokers.HaproxyPair(stack, 'front', { platform, listeners, floatingAddress });
  new brokers.Monitoring(stack, 'monitoring', { platform }).watch(...clusters, front);
  new brokers.Backup(stack, 'backup', { of: clusters, to: brokers.Backup.folder('/mnt/backups') });
  return made;
}

describe('all products with a pair, monitoring and backups', () => {
  it.each([{}, { dedicatedControllers: {} }])('fit on three servers, with Kafka as %j', (kafka) => {
    const { stack, platform, fileOf } = everything(kafka);
    const synthesised = Testing.synth(stack, true);
    for (const { group, address } of topologyOf(stack).hosts) {
      const port = platform.sidecarPortOf(group.name);
      expect(fileOf('monitoring-1', 'scrape.json')).toContain(`"${address}:${port}"`);
    }
    expect(synthesised).not.toMatch(/\b9100\b/);
  });

  it('need their data folder and the folder of backups after a boot', () => {
    const output = mkdtempSync(join(tmpdir(), 'all-products-'));
    synthWithRequests(everything().stack, output);
    const folder = join(output, 'requests');
    const folders = readdirSync(folder)
      .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Partial<PoolRequest>)
      .flatMap(({ pool, groups }) =>
        pool && groups ? listPersistentFolders(pool, groups, '10.0.0.13') : [],
      );
    expect(new Set(folders)).toEqual(new Set(['/var/lib/brokers/data/local', '/mnt/backups']));
  });

  it('declare their ports on the loopback interface', () => {
    const { platform, servicesOf } = everything();
    const portsOf = (host: string) => new Set(servicesOf(host).flatMap(({ localPorts = [] }) => localPorts));
    const first = platform.sidecarPortOf('cache');
    expect(portsOf('cache-1')).toEqual(new Set([first + 1, first + 2]));
    expect(portsOf('monitoring-1')).toEqual(
      new Set([8880, 8881, 8882, platform.sidecarPortOf('monitoring') + 1]),
    );
  });

  it('are drawn with the proxy of a machine before its brokers', async () => {
    const diagram = diagramOf('local', topologyOf(everything({}, site(false)).stack));
    const { boxes } = await layOut(renderDot(diagram), diagram);
    const [proxy, broker] = ['front-1', 'orders-1'].map(
      (name) => boxes[diagram.nodes.findIndex(({ id }) => id === name)],
    );
    expect(broker?.x).toBeGreaterThan(Number(proxy?.x) + Number(proxy?.width));
  });

  it("are drawn with a machine's firewall rule only at the hosts that have its port", () => {
    const topology = topologyOf(everything().stack);
    const rules = ['10.9.0.0/16', '10.0.0.11/32'].map((cidr) => ({
      peer: { cidr },
      protocol: 'tcp' as const,
      from: 2181,
      to: 2181,
    }));
    const { edges } = diagramOf('local', {
      ...topology,
      firewalls: [{ id: 'all', members: topology.hosts, rules }],
    });
    expect(edges.filter(({ kind }) => kind === 'uses').map(({ to }) => to)).toEqual([
      'locks-1',
      'locks-2',
      'locks-3',
    ]);
  });

  it('are drawn in the frames of their machines, with one box for all clients', () => {
    const { nodes } = diagramOf('local', topologyOf(everything({}, site(false)).stack));
    expect(nodes.filter(({ kind }) => kind === 'outside').map(({ id }) => id)).toEqual([
      'clients',
      'operators',
    ]);
    const onThird = nodes.filter(({ kind, area }) => kind === 'host' && area?.endsWith('10.0.0.13') === true);
    expect(onThird.map(({ id }) => id)).toEqual(['orders-3', 'trades-3', 'events-3', 'locks-3', 'cache-3']);
  });
});

describe("RabbitMQ's streams on servers", () => {
  it("replicate outside Valkey's port", () => {
    const { stack, platform, fileOf } = site();
    new brokers.RabbitMqCluster(stack, 'orders', { platform });
    expect(fileOf('orders-1', 'advanced.config')).toContain('{port_range, {14000, 14500}}');
  });

  it('keep the range of the settings', () => {
    const { stack, platform, fileOf } = site();
    const settings = { 'stream.replication.port_range.min': 6100, 'stream.replication.port_range.max': 6200 };
    const { ports } = new brokers.RabbitMqCluster(stack, 'orders', { platform, settings });
    expect(ports.find(({ name }) => name === 'streams')).toMatchObject({ from: 6100, to: 6200 });
    expect(fileOf('orders-1', 'advanced.config')).not.toContain('port_range');
  });
});
