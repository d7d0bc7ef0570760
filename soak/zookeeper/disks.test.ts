import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { HeldDisks } from '../recovery/held-disks';
import { containers } from '../../test/e2e/support/containers';
import { buildFrugalImage, DeployedEnsemble, PATIENT } from '../../test/e2e/zookeeper/deployed-ensemble';
import { installKazoo, Kazoo } from '../../test/e2e/zookeeper/kazoo';

const PREFIX = 'e2e-zoo-disks';
const IMAGE = `${PREFIX}:brief`;
const IDS = [1, 2, 3];
const KEEPING = { ...PATIENT, snapCount: 20, extendedTypesEnabled: true, 'autopurge.snapRetainCount': 50 };
const ensemble = new DeployedEnsemble({
  prefix: PREFIX,
  subnet: '172.31.35.0/24',
  image: IMAGE,
  settings: KEEPING,
  diskMiB: 192,
});
const docker = (action: string, ...ids: number[]) => must('docker', action, ...ensemble.names(...ids));
let disks: HeldDisks;
let kazoo: Kazoo;

/** Waits until all members are healthy, and returns how many writes to `/state` each has seen. */
async function versions(): Promise<readonly number[]> {
  await ensemble.leaderOf(...IDS);
  const told = await Promise.all(IDS.map((id) => ensemble.ask(id, 'client', 'stat', '/state')));
  return told.map((text) => Number(/dataVersion = (\d+)/.exec(text)?.[1]));
}

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  [kazoo] = await Promise.all([installKazoo(ensemble), ensemble.deployed()]);
  disks = await HeldDisks.of(`${PREFIX}-holder`, ensemble.names(...IDS));
  await kazoo(IDS, 'rewrite', 200, 100_000);
});

afterAll(async () => {
  await ensemble.remove();
  await run('docker', ['rmi', IMAGE]);
});

describe('a ZooKeeper ensemble', () => {
  it('rejects an unset option that deletes data, and a class that is not in the image, before any stop', async () => {
    const before = await containers(ensemble.names(...IDS));
    expect(await ensemble.refused({ settings: PATIENT })).toContain(
      "add 'extendedTypesEnabled': true, 'autopurge.snapRetainCount': 50 to settings",
    );
    const provider = 'com.example.OwnMetricsProvider';
    const properties = { ...KEEPING, 'metricsProvider.className': provider };
    expect(await ensemble.refused({ settings: properties })).toContain(`the image has no class ${provider}`);
    expect(await containers(ensemble.names(...IDS))).toEqual(before);
  });

  it('heals a member with a damaged log from the others', async () => {
    await docker('kill', 2);
    const damage =
      'for log in data/version-2/log.*; do printf xx | dd of=$log bs=1 seek=40 conv=notrunc; done';
    await disks.run(ensemble.names(2), damage);
    await docker('start', 2);
    expect(await versions()).toEqual([200, 200, 200]);
    expect(await ensemble.ask(2, 'describe')).toMatch(/NOT LOADED: \S+\/version-2-/);
  });

  it('says that its disks are full, and is healed by a shorter retention with no write lost', async () => {
    await disks.run(ensemble.names(2), 'rm -r set-aside');
    const acknowledged = Number(await kazoo(IDS, 'rewrite', 150, 100_000));
    await disks.fill(ensemble.names(...IDS), 256);
    expect(await kazoo(IDS, 'rewrite', 50, 100_000)).toContain('Traceback');
    for (const id of IDS) await ensemble.reasonOf(id, 'its disk is full');
    await ensemble.deployed({ settings: { ...KEEPING, 'autopurge.snapRetainCount': 3 } });
    const kept = await versions();
    expect(new Set(kept).size).toBe(1);
    expect(kept[0]).toBeGreaterThanOrEqual(acknowledged);
    await disks.run(ensemble.names(...IDS), 'rm filler');
  });

  it('lets no empty member vote against a disk that may be fuller, and recovers by its advice', async () => {
    const [before] = await versions();
    await docker('kill', ...IDS);
    await disks.run(ensemble.names(2, 3), 'rm -r ./*');
    await docker('start', 2, 3);
    await ensemble.reasonOf(2, 'its disk is empty');
    expect(await ensemble.ask(2, 'accept-loss')).toContain('all data would be lost');
    await docker('kill', 3);
    await docker('start', 1);
    await ensemble.reasonOf(1, 'has no leader');
    expect(await ensemble.ask(2, 'accept-loss')).toContain(`only ${PREFIX}-zookeeper-3 has would be lost`);
    await docker('start', 3);
    await ensemble.reasonOf(3, 'its disk is empty');
    expect(await ensemble.succeeds('recover', `${PREFIX}-zookeeper`, '--yes')).toContain('Loses the writes');
    expect(await versions()).toEqual([before, before, before]);
  });

  it('reports that a member has run out of heap', async () => {
    const leader = await ensemble.leaderOf(...IDS);
    expect(await kazoo([leader], 'rewrite', 100, 600_000)).toContain('Traceback');
    const told = await eventually('the note', 60, async () => {
      const answers = (await ensemble.ask(leader, 'describe')).match(/RAN OUT OF HEAP.*/);
      return answers?.[0];
    });
    expect(told).toContain('raise memoryMiB');
  });
});
