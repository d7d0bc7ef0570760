import { App, TerraformStack } from 'cdktf';
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as brokers from '../../lib';
import { GroupSpec } from '../../lib/core/model/hosts/host';
import { commandsOf, ServiceSpec } from '../../lib/core/model/hosts/service';
import { packScripts } from '../../lib/core/node/archive';

const LIBRARY_FILES = new Set(
  readdirSync(join(__dirname, '../../lib'), { recursive: true, encoding: 'utf8' }).map((path) =>
    basename(path),
  ),
);
const FOLDER = brokers.Backup.folder('/mnt/backups');

function createSite() {
  const stack = new TerraformStack(new App(), 'local');
  const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24' });
  const place = vi.spyOn(platform, 'place');
  const listGroups = (): GroupSpec[] => place.mock.calls.map(([spec]) => spec());
  const readJson = (path: string): unknown => {
    const files = listServices(listGroups()).flatMap((service) => service.files);
    return JSON.parse(files.find((file) => file.path === path)?.text ?? '');
  };
  return { stack, platform, listGroups, readJson };
}

function listServices(groups: readonly GroupSpec[]): ServiceSpec[] {
  return groups.flatMap(({ hosts }) => hosts).flatMap(({ services }) => services);
}

/** Lists the library's modules that the scripts of a service import. */
function listImports({ scripts }: ServiceSpec): string[] {
  return packScripts(scripts)
    .flatMap(({ text }) => text.match(/(?<=^(?:from|import) )\w+/gm) ?? [])
    .map((name) => `${name}.py`)
    .filter((file) => LIBRARY_FILES.has(file));
}

it.each([false, true])(
  'each service has the modules that it imports (monitoring and backups: %s)',
  (hasAll) => {
    const { stack, platform, listGroups } = createSite();
    const clusters = [
      new brokers.KafkaCluster(stack, 'events', { platform }),
      new brokers.RocketMqCluster(stack, 'elected', { platform }),
      new brokers.RocketMqCluster(stack, 'fixed', { platform, replication: 'sync' }),
      new brokers.ZooKeeperEnsemble(stack, 'locks', { platform }),
    ];
    if (hasAll) {
      new brokers.Monitoring(stack, 'monitoring', { platform }).watch(...clusters);
      new brokers.Backup(stack, 'backup', { of: clusters, to: FOLDER });
    }
    const services = listServices(listGroups());
    const missing = services.flatMap((service) =>
      listImports(service)
        .filter((file) => !packScripts(service.scripts).some(({ name }) => name === file))
        .map((file) => `${service.name}: ${file}`),
    );
    expect(services.flatMap(listImports)).toContain('rocketmq_unread.py');
    expect(missing).toEqual([]);
  },
);

it.each(['kafka', 'rocketmq', 'zookeeper'])(
  '%s-node has every action that is run, and its programs',
  (kind) => {
    const { stack, platform, listGroups } = createSite();
    new brokers.KafkaCluster(stack, 'events', { platform, dedicatedControllers: {} });
    new brokers.RocketMqCluster(stack, 'trades', { platform, tls: true });
    new brokers.ZooKeeperEnsemble(stack, 'locks', { platform, tls: true });
    const groups = listGroups().filter((group) => listServices([group])[0]?.software.kind === kind);
    const commands = groups.map(({ hosts, operator, ...group }) => [
      group,
      operator?.(),
      hosts.flatMap(({ services }) => services.map(({ operations }) => commandsOf(operations))),
    ]);
    const used = JSON.stringify(commands).match(new RegExp(`(?<=/${kind}-node",")[\\w-]+`, 'g')) ?? [];
    const archive = packScripts(listServices(groups)[0]?.scripts ?? []);
    const table = archive.find(({ name }) => name === `${kind}-node`)?.text ?? '';
    const programs = new Map(
      table.matchAll(/"([\w-]+)": "([\w-]+)/g).map(([, action, name]) => [action, name]),
    );
    expect(used).toEqual(expect.arrayContaining(['status', 'drill', 'leave']));
    expect(used.filter((action) => action !== 'status' && !programs.has(action))).toEqual([]);
    expect(archive.map(({ name }) => name)).toEqual(expect.arrayContaining([...programs.values()]));
  },
);

// The tables continue from these files to the requests that delete.
describe.each([{}, { removalPolicy: 'retain' }, { removalPolicy: 'delete' }] as const)('%j', (options) => {
  const expectPolicy = (declared: unknown, kind: string): void => {
    const objects = (declared as Record<string, { removalPolicy?: string }[]>)[kind];
    expect(objects?.map((each) => each.removalPolicy ?? 'retain')).toEqual([
      options.removalPolicy ?? 'retain',
    ]);
  };

  it('reaches the nodes for a Kafka topic', () => {
    const { stack, platform, readJson } = createSite();
    new brokers.KafkaCluster(stack, 'events', { platform }).addTopic('orders', options);
    expectPolicy(readJson('/etc/kafka/declared.json'), 'topics');
  });

  it('reaches the nodes for a RocketMQ topic and consumer group', () => {
    const { stack, platform, readJson } = createSite();
    const cluster = new brokers.RocketMqCluster(stack, 'trades', { platform });
    cluster.addTopic('orders', options);
    cluster.addConsumerGroup('billing', options);
    const declared = readJson('/etc/rocketmq/declared.json');
    expectPolicy(declared, 'topics');
    expectPolicy(declared, 'consumerGroups');
  });
});

it.each([
  [{}, true],
  [{ retentionHours: 1 }, false],
])('RocketMQ with %j checks that its retention gets no shorter: %s', (options, isChecked) => {
  const { stack, platform, listGroups } = createSite();
  new brokers.RocketMqCluster(stack, 'trades', { platform, ...options });
  const broker = listServices(listGroups()).find(({ name }) => name === 'broker-a');
  expect(broker?.operations.check?.some((each) => each.startsWith('fileReservedTime='))).toBe(isChecked);
});

it.each([
  [{}, 28],
  [{ keep: 2 }, 2],
])('a Backup with %j tells its sidecars to keep %i', (options, keep) => {
  const { stack, platform, readJson } = createSite();
  const of = [new brokers.ZooKeeperEnsemble(stack, 'locks', { platform })];
  new brokers.Backup(stack, 'backup', { of, to: FOLDER, ...options });
  expect(readJson('/etc/backup/settings.json')).toMatchObject({ keep });
});
