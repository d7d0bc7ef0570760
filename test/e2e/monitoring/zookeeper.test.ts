import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { must } from '../../../scripts/command';
import type { MonitoredPlace } from '../apps/monitored-stack';
import { Traffic } from '../traffic/traffic';
import { zooKeeperClient } from '../traffic/zookeeper';
import { ZooKeeperLogin } from '../zookeeper/client-process';
import { installKazoo } from '../zookeeper/kazoo';
import { expectJsonLogs, expectOneRoll, kill } from './java-servers';
import { Watched } from './watched';

const PREFIX = 'e2e-watched-zookeeper';
const ENSEMBLE = `${PREFIX}-zookeeper`;
const member = (id: number): string => `${ENSEMBLE}-${id}`;
const MEMBERS = [1, 2, 3].map(member);
const STORE = '/var/lib/zookeeper/data/version-2';
/** Puts pipes in the place of the next logs. Opening one hangs, as on a disk that does not answer. */
const HANG_DISK = `exec 3<>/dev/tcp/127.0.0.1/2181; echo srvr >&3; last=$(sed -n 's/^Zxid: //p' <&3)
cd ${STORE} && mkfifo -m 666 $(printf 'log.%x ' $(seq $((last + 100)) $((last + 1500))))`;

const watched = new Watched<MonitoredPlace>(
  { prefix: PREFIX, subnet: '172.27.142.0/24', isWatched: false },
  'watched-zookeeper',
);
let login: ZooKeeperLogin;

async function startTraffic(): Promise<void> {
  const client = zooKeeperClient(login);
  onTestFinished(() => client.close());
  await Traffic.start(client);
}

beforeAll(async () => {
  await watched.mustApply();
  const outputs = await watched.outputs<{ connect_string: string; app_password: string }>();
  login = { servers: outputs.connect_string, user: 'app', password: outputs.app_password };
});

afterAll(() => watched.remove());

it('rolls once for watch, and loses nothing', async () => {
  await expectOneRoll(watched, zooKeeperClient(login), MEMBERS);
  await watched.calm();
  await expectJsonLogs(MEMBERS);
});

it('has data in every panel', async () => {
  await startTraffic();
  await watched.expectDashboard(ENSEMBLE);
  expect(await watched.firing()).toEqual([]);
});

it('shows no secret', () => watched.expectNoSecrets());

it('tells of a missing follower, and of a heap that large writes fill', async () => {
  await kill(member(3));
  const kazoo = await installKazoo({ directory: watched.directory, login: () => Promise.resolve(login) });
  const share = 'max(jvm_memory_pool_bytes_used{pool="G1 Old Gen"}) / max(jvm_memory_bytes_max{area="heap"})';
  // A member keeps its last 500 writes.
  for (let bytes = 85_000; ((await watched.query(share))[0]?.value ?? 0) < 0.82; bytes += 4000) {
    expect(await kazoo([1], 'rewrite', 500, bytes)).toMatch(/^\d+$/);
    await setTimeout(25_000);
  }
  expect((await watched.fires('FollowersMissing')).annotations['summary']).toMatch(/: 1$/);
  // Both members keep the writes.
  expect([member(1), member(2)]).toContain((await watched.fires('HeapLow')).labels['host']);
});

it('tells of requests that wait for a disk', async () => {
  await startTraffic();
  // The majority needs both members that are left.
  await must('docker', 'exec', member(2), 'bash', '-c', HANG_DISK);
  expect((await watched.fires('RequestsStalled', 240)).labels['severity']).toBe('critical');
});

it('tells of an ensemble without a leader', async () => {
  await kill(member(2));
  expect((await watched.fires('EnsembleWithoutLeader')).labels['severity']).toBe('critical');
});
