import { TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { BACKUP_SIDECAR } from '../../../lib/core/model/product/backup';
import { EFFECTS } from '../../../lib/rollout/delivery/effects';
import { Announcement, announced, rollOutsAmong } from '../announced';
import {
  CHANGES,
  docker,
  ecs,
  PLATFORMS,
  Program,
  Resources,
  synthesised,
  withQueue,
} from './changed-programs';

function diff(before: Resources, after: Resources): readonly Announcement[] {
  const rollOuts = (resources: Resources) =>
    rollOutsAmong(Object.values(resources).map((each) => each.triggers_replace));
  return announced(rollOuts(before), rollOuts(after));
}

/** Lists the distinct effects. */
function effectsOf(announcements: readonly Announcement[]): readonly string[] {
  return [...new Set(announcements.map(({ effect }) => effect))]
    .filter((each) => each !== 'unchanged')
    .sort();
}

/** Lists the lines of `after`'s roll-outs that are not in `before`'s. */
function newLines(before: Resources, after: Resources): readonly string[] {
  const [from = [], to = []] = [before, after].map((resources) =>
    JSON.stringify(rollOutsAmong(Object.values(resources).map((each) => each.triggers_replace)), undefined, 1)
      .split(/\n|\\n/)
      .map((line) => line.trim().replace(/,$/, '')),
  );
  return to.filter((line) => !from.includes(line) && !line.startsWith('"revision"'));
}

describe.each(Object.entries(PLATFORMS))('a diff on %s', (_, platform) => {
  // A product describes its files in the same way on every platform.
  const changes = CHANGES.filter(([product]) => platform === docker || product === 'rabbitmq');

  it.each(changes)('of %s with %s names the effect', (product, __, program, effect) => {
    const announcements = diff(synthesised(platform, product), synthesised(platform, product, program));
    expect(effectsOf(announcements)).toEqual([effect]);
  });

  it('shows a changed memory limit in one short line, beside the settings that follow from it', () => {
    const [before = {}, after = {}] = [1024, 2048].map((memoryMiB) =>
      synthesised(platform, 'rabbitmq', { props: { memoryMiB } }),
    );
    expect(newLines(before, after).toSorted()).toEqual([
      '"container memoryMiB": "2048"',
      '"quorum_queue.wal_max_size_bytes": "134217728"',
      '"total_memory_available_override_value": "2048MiB"',
    ]);
  });

  it("promises no restart for RabbitMQ's disk limit and watermark", () => {
    const props = { diskFreeLimit: { absoluteMiB: 100 }, memoryWatermark: { relative: 0.8 } };
    const changed = synthesised(platform, 'rabbitmq', { props });
    expect(effectsOf(diff(synthesised(platform, 'rabbitmq'), changed))).toEqual([EFFECTS.noRestart]);
  });

  it('does not show the manifest', () => {
    expect(JSON.stringify(synthesised(platform, 'valkey'))).not.toContain('/etc/brokers/manifest');
  });

  it('says that the hosts of a renamed cluster stop', () => {
    const announcements = diff(
      synthesised(platform, 'zookeeper'),
      synthesised(platform, 'zookeeper', { id: 'new' }),
    );
    expect(announcements.map(({ host, effect }) => `${host} ${effect}`)).toEqual([
      ...['it-1 stops', 'it-2 stops', 'it-3 stops', 'new-1 starts', 'new-2 starts', 'new-3 starts'],
    ]);
  });
});

describe('a diff', () => {
  it.each([
    ['rabbitmq', 'a new queue', ['queue it-1 in /']],
    ['kafka', 'a new topic', ['topic new']],
    ['kafka', 'a new user', ['secret user-late', 'user late']],
    ['kafka', 'a setting', ['queued.max.requests']],
    ['rocketmq', 'a new topic', ['topic new']],
    ['rocketmq', 'a new user', ['secret user-late', 'user late']],
    ['valkey', 'a setting', ['tcp-backlog']],
    ['valkey', 'a new user', ['secret user-late', 'user late of the sentinels', 'user late of the servers']],
  ] as const)('of %s shows %s once', (product, change, names) => {
    const [, , program] = CHANGES.find((each) => each[0] === product && each[1] === change) ?? [];
    const lines = newLines(synthesised(docker, product), synthesised(docker, product, program));
    expect(lines.flatMap((line) => /^"(.*?)": /.exec(line)?.[1] ?? []).sort()).toEqual(names);
  });

  it.each([
    ['docker', docker, 1],
    ['docker', docker, 3],
    ['ecs', ecs(), 1],
    ['ecs', ecs(), 3],
  ])('on %s announces no restart when RabbitMQ grows, case %#', (_, platform, hosts) => {
    const [before = {}, after = {}] = [hosts, 5].map((count) =>
      synthesised(platform, 'rabbitmq', { props: { hosts: count, memoryMiB: 1024 } }),
    );
    expect(effectsOf(diff(before, after))).toEqual([EFFECTS.noRestart, 'starts']);
  });

  it("announces a possible restart when RabbitMQ's share of a machine shrinks", () => {
    const [before = {}, after = {}] = [3, 5].map((hosts) =>
      synthesised(docker, 'rabbitmq', { props: { hosts } }),
    );
    expect(effectsOf(diff(before, after))).toEqual([EFFECTS.serverDecides, 'starts']);
  });

  it('says that a first backup restarts the servers, and a new schedule only its own service', () => {
    const withBackup = (every: '1h' | '2h'): Resources =>
      synthesised(docker, 'zookeeper', {
        more: (cluster) => {
          const to = brokers.Backup.folder('/backups');
          new brokers.Backup(TerraformStack.of(cluster), 'backup', { of: [cluster], to, every });
        },
      });
    const byService = (announcements: readonly Announcement[]): object =>
      Object.fromEntries(announcements.map(({ service, effect }) => [service, effect]));
    expect(byService(diff(synthesised(docker, 'zookeeper'), withBackup('1h')))).toEqual({
      zookeeper: EFFECTS.restart,
      [BACKUP_SIDECAR]: 'starts',
    });
    expect(byService(diff(withBackup('1h'), withBackup('2h')))).toEqual({
      zookeeper: 'unchanged',
      [BACKUP_SIDECAR]: EFFECTS.restart,
    });
  });

  it('says that a broker on Docker restarts for its first sidecar, with which it must share a network', () => {
    const more: Program['more'] = (cluster, platform) => {
      new brokers.Monitoring(TerraformStack.of(cluster), 'monitoring', { platform }).watch(cluster);
    };
    const [before, after] = [synthesised(docker, 'rabbitmq'), synthesised(docker, 'rabbitmq', { more })];
    expect(diff(before, after)[0]).toMatchObject({ service: 'rabbitmq', effect: EFFECTS.restart });
    expect(newLines(before, after)).toContain('"container networkOf": "<host>.network"');
  });

  it('says that another Docker network stops all hosts', () => {
    const [triggers] = rollOutsAmong(
      Object.values(synthesised(docker, 'zookeeper')).map((each) => each.triggers_replace),
    );
    expect(triggers).toHaveProperty(
      [EFFECTS.fullStop, 'Docker network'],
      expect.stringMatching(/^\$\{docker_network\./),
    );
  });

  it('keeps the name of a queue that is named like the only host', () => {
    const [before = {}, after = {}] = [{}, withQueue].map((program) =>
      synthesised(docker, 'rabbitmq', { props: { hosts: 1 }, ...program }),
    );
    expect(newLines(before, after).join()).toContain('it-1');
  });

  it.each([
    ['an instance type', ecs({}, { instanceType: 'ecs.g8i.4xlarge' }), EFFECTS.restart],
    ['system updates', ecs({ systemUpdates: '2026-12' }), EFFECTS.restart],
    [
      "the engine's settings",
      ecs({ engine: { registryMirrors: ['https://mirror.example.com'] } }),
      EFFECTS.restart,
    ],
    [
      'a machine image',
      ecs({ machineImage: alicloud.MachineImage.of('debian_13_x64_20G_alibase_20261201.vhd', 'debian-13') }),
      EFFECTS.newMachines,
    ],
  ])('on ECS names the effect of %s', (_, platform, effect) => {
    expect(effectsOf(diff(synthesised(ecs(), 'zookeeper'), synthesised(platform, 'zookeeper')))).toEqual([
      effect,
    ]);
  });

  it('promises nothing for running machines without a roll-out', () => {
    const platform = ecs({ rollOut: false });
    const changed = synthesised(platform, 'rabbitmq', { props: { memoryMiB: 2048 } });
    expect(effectsOf(diff(synthesised(platform, 'rabbitmq'), changed))).toEqual([EFFECTS.newMachines]);
  });
});
