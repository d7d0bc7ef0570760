import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { buildFrugalImage, DeployedEnsemble, PATIENT } from '../../test/e2e/zookeeper/deployed-ensemble';
import { installKazoo, Kazoo } from '../../test/e2e/zookeeper/kazoo';

const PREFIX = 'e2e-zoo-limits';
const IMAGE = `${PREFIX}:brief`;
/** How long a deploy waits for a member; see `test/e2e/apps/ensemble.ts`. */
const READY_SECONDS = 300;
const IDS = [1, 2, 3];
const ensemble = new DeployedEnsemble({
  prefix: PREFIX,
  subnet: '172.31.34.0/24',
  image: IMAGE,
  settings: PATIENT,
  defaultMemory: true,
});
const members = () => containers(ensemble.names(...IDS));
let kazoo: Kazoo;

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  [kazoo] = await Promise.all([installKazoo(ensemble), ensemble.deployed()]);
});

afterAll(async () => {
  await ensemble.remove();
  await run('docker', ['rmi', IMAGE]);
});

describe('a ZooKeeper ensemble with the default limits', () => {
  it('keeps its first write when a loss of power has emptied the snapshot of each member', async () => {
    await ensemble.ask(1, 'client', 'create', '/first', 'kept');
    const blank = 'truncate --size=0 /var/lib/zookeeper/data/version-2/snapshot.*';
    for (const name of ensemble.names(...IDS)) await must('docker', 'exec', name, 'sh', '-c', blank);
    for (const action of ['kill', 'start']) await must('docker', action, ...ensemble.names(...IDS));
    await ensemble.leaderOf(...IDS);
    expect(await ensemble.ask(2, 'client', 'get', '/first')).toContain('kept');
    await ensemble.ask(2, 'client', 'delete', '/first');
  });

  it('leaves kazoo its session when the leader is killed', async () => {
    const leader = await ensemble.leaderOf(...IDS);
    const held = kazoo([leader, ...IDS.filter((id) => id !== leader)], 'hold', 25);
    await eventually('the znode', 20, async () =>
      (await ensemble.ask(leader, 'describe')).includes(' 6 znodes') ? true : undefined,
    );
    await must('docker', 'kill', ...ensemble.names(leader));
    const told = await held;
    await must('docker', 'start', ...ensemble.names(leader));
    expect(told).toBe('SUSPENDED CONNECTED True');
  });

  it('reports when a lower limit stops all, and is repaired without a wait for the first member', async () => {
    await ensemble.deployed({ settings: { ...PATIENT, 'jute.maxbuffer.extrasize': 1024 } });
    await kazoo(IDS, 'register', 1500);
    await eventually('the cause', 60, async () => {
      const reasons = await Promise.all(IDS.map((id) => ensemble.ask(id, 'ready')));
      if (reasons.includes('') || !/Unreasonable length.*jute\.maxbuffer\.extrasize/.test(reasons.join()))
        throw new Error(reasons.join('\n'));
      return true;
    });
    const began = Date.now();
    await ensemble.deployed({ settings: PATIENT });
    const seconds = (Date.now() - began) / 1000;
    console.log(`repaired in ${seconds} s`);
    expect(seconds).toBeLessThan(READY_SECONDS);
    // The member that starts last moves its data to `set-aside` if the others are healthy by then.
    for (const name of ensemble.names(...IDS))
      await must('docker', 'exec', name, 'rm', '-rf', '/var/lib/zookeeper/set-aside');
    await eventually('the end of the session', 60, async () =>
      (await ensemble.ask(1, 'describe')).endsWith(' 6 znodes') ? true : undefined,
    );
  });

  it('survives the end of a session with 2,500 long ephemeral znodes', async () => {
    await ensemble.leaderOf(...IDS);
    const before = await members();
    expect(await kazoo(IDS, 'register', 2500)).toBe('2500');
    await ensemble.leaderOf(...IDS);
    for (const id of IDS) expect(await ensemble.ask(id, 'describe')).toMatch(/ 6 znodes$/);
    expect(await members()).toEqual(before);
  });

  it('survives 600 writes of the largest size', async () => {
    const leader = await ensemble.leaderOf(...IDS);
    const before = await members();
    expect(await kazoo([leader], 'rewrite', 600, 1_048_000)).toBe('600');
    await ensemble.leaderOf(...IDS);
    expect(await members()).toEqual(before);
  });
});
